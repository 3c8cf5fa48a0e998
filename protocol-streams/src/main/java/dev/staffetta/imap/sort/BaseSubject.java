package dev.staffetta.imap.sort;

import dev.staffetta.mime.EncodedWords;

/**
 * A subject without the prefixes and suffixes added by replying and forwarding, which is the same
 * for all messages of a thread (RFC 5256 2.1). Parses any subject in linear time. Used by one
 * thread.
 */
public final class BaseSubject {
  private static final String FORWARDED_AFTER = "(fwd)";
  private static final String FORWARDED_AROUND = "[fwd:";

  private final String text;
  private int start;
  private int end;
  private boolean isReply;

  private BaseSubject(String decoded) {
    text = decoded.replaceAll("[ \t\r\n]+", " ");
    end = text.length();
    do {
      takeTrailers();
      takeLeaders();
    } while (takeForwardedAround());
  }

  /**
   * Of a message.
   *
   * @param subject the field's value as sent, unfolded
   */
  public static BaseSubject of(String subject) {
    return ofText(EncodedWords.decode(subject));
  }

  /** Of a subject that is decoded already. */
  public static BaseSubject ofText(String subject) {
    return new BaseSubject(subject);
  }

  /** Perhaps empty. */
  public String text() {
    return text.substring(start, end);
  }

  /** Whether anything told of a reply or of forwarding. */
  boolean isReply() {
    return isReply;
  }

  private void takeTrailers() {
    while (end > start) {
      if (text.charAt(end - 1) == ' ') {
        end--;
      } else if (isAt(end - FORWARDED_AFTER.length(), FORWARDED_AFTER)) {
        end -= FORWARDED_AFTER.length();
        isReply = true;
      } else {
        return;
      }
    }
  }

  /** Takes all "Re:", "Fw:" and "[list]"; but not a last "[list]" that is all there is. */
  private void takeLeaders() {
    while (true) {
      start = afterSpaces(start);
      int lastBlob = start;
      int at = start;
      for (int next = afterBlob(at); next > at; next = afterBlob(at)) {
        lastBlob = at;
        at = next;
      }
      int afterReply = afterReply(at);
      if (afterReply > at) {
        start = afterReply;
        isReply = true;
      } else {
        start = at < end ? at : lastBlob;
        return;
      }
    }
  }

  private boolean takeForwardedAround() {
    if (end - start > FORWARDED_AROUND.length()
        && isAt(start, FORWARDED_AROUND)
        && text.charAt(end - 1) == ']') {
      start += FORWARDED_AROUND.length();
      end--;
      isReply = true;
      return true;
    }
    return false;
  }

  /** Behind a "[list] " at this place; the place itself if there is none. */
  private int afterBlob(int place) {
    if (place >= end || text.charAt(place) != '[') {
      return place;
    }
    for (int i = place + 1; i < end; i++) {
      char c = text.charAt(i);
      if (c == ']') {
        return afterSpaces(i + 1);
      }
      if (c == '[') {
        return place;
      }
    }
    return place;
  }

  /** Behind a "Re:", "Fw:", "Fwd:" or "Re [list]:" at this place; else the place itself. */
  private int afterReply(int place) {
    int at = place;
    if (isAt(place, "fwd")) {
      at += "fwd".length();
    } else if (isAt(place, "re") || isAt(place, "fw")) {
      at += 2;
    } else {
      return place;
    }
    at = afterBlob(afterSpaces(at));
    return at < end && text.charAt(at) == ':' ? at + 1 : place;
  }

  private int afterSpaces(int place) {
    int at = place;
    while (at < end && text.charAt(at) == ' ') {
      at++;
    }
    return at;
  }

  private boolean isAt(int place, String word) {
    return place >= start
        && place + word.length() <= end
        && text.regionMatches(true, place, word, 0, word.length());
  }
}
