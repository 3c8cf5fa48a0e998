package dev.staffetta.authentication;

import dev.staffetta.config.DomainName;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/**
 * Matches the authserv-id of an Authentication-Results field (RFC 8601 2.5), reading it octet by
 * octet up to the first semicolon.
 *
 * <p>Comments and quotes are not part of the name; it may be split into pieces and followed by a
 * version. Anything that another parser could read as the name is treated as the name.
 */
final class AuthServIdMatcher {
  /** None of a name (RFC 5322 3.2.3, specials, but the dot). */
  private static final String SEPARATORS = " \t\r\n()<>[]:;@\\,\"=/";

  /** Who needs more to say who he is hides something. */
  private static final int MAX_ID_LENGTH = 8 * 1024;

  /** A name in more pieces is none to anybody. */
  private static final int MAX_WORDS = 16;

  private final Set<String> wanted;

  /** The words so far, as one. */
  private final ByteArrayOutputStream name = new ByteArrayOutputStream();

  /** How much of the name was compared. */
  private int compared;

  private int words;
  private int size;
  private int comments;
  private boolean isQuoted;
  private boolean isEscaped;
  private boolean isWanted;

  /**
   * @param wanted names as {@link #normalize} gives them
   */
  AuthServIdMatcher(Set<String> wanted) {
    this.wanted = wanted;
  }

  /** The form in which names are compared. */
  static String normalize(String written) {
    String name = DomainName.normalize(written.strip());
    return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
  }

  /** Takes more of the field's value; true: nothing that follows is of the name. */
  boolean offer(byte[] bytes, int from, int to) {
    for (int i = from; i < to; i++) {
      if (bytes[i] == ';' && comments == 0 && !isQuoted) {
        endWord();
        return true;
      }
      size++;
      if (size > MAX_ID_LENGTH) {
        isWanted = true;
        return true;
      }
      take(bytes[i]);
    }
    return isWanted;
  }

  private void take(byte octet) {
    if (isEscaped) {
      isEscaped = false;
      if (comments == 0) {
        name.write(octet);
      }
    } else if (octet == '\\' && (isQuoted || comments > 0)) {
      isEscaped = true;
    } else if (comments > 0) {
      comments += octet == '(' ? 1 : octet == ')' ? -1 : 0;
    } else if (octet == '"') {
      isQuoted = !isQuoted;
    } else if (isQuoted || SEPARATORS.indexOf(octet) < 0) {
      name.write(octet);
    } else {
      comments += octet == '(' ? 1 : 0;
      endWord();
    }
  }

  private void endWord() {
    if (name.size() > compared && words < MAX_WORDS) {
      words++;
      compared = name.size();
      isWanted |= wanted.contains(normalize(name.toString(StandardCharsets.UTF_8)));
    }
  }

  /**
   * Whether it is a wanted one. Who does not end what he began is taken for one: others may read
   * him otherwise.
   */
  boolean isMatch() {
    endWord();
    return isWanted || comments > 0 || isQuoted;
  }
}
