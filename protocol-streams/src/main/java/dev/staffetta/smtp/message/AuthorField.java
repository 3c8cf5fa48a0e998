package dev.staffetta.smtp.message;

import dev.staffetta.config.DomainName;
import dev.staffetta.config.Unicode;
import dev.staffetta.mime.AddressParser;
import dev.staffetta.mime.EncodedWords;
import dev.staffetta.mime.HeaderAddress;
import dev.staffetta.model.MailAddress;
import dev.staffetta.smtp.grammar.SmtpPathSyntax;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pekko.util.ByteString;

/**
 * A header field that names the author or sender of a message: From, Sender or Resent-From.
 *
 * <p>These are often malformed: no address, a comma in the name, extra brackets. A field that mail
 * clients might parse differently is rewritten from the parsed form, so that only verified
 * identities are displayed.
 *
 * @param name lower-case
 * @param octets the whole field as it goes on
 * @param addresses who it names
 * @param shown addresses that stand in names of people, where some programs show nothing else
 */
record AuthorField(
    String name, ByteString octets, List<MailAddress> addresses, List<MailAddress> shown) {
  /** More are nobody's own. */
  private static final int MAX_ADDRESSES = 100;

  private static final int MAX_NAME_LENGTH = 200;

  private static final String ATOM = "[-A-Za-z0-9!#$%&'*+/=?^_`{|}~.\\x80-\\xff]++";
  private static final String QUOTED = "\"(?:[^\"\\\\\\x00-\\x1f\\x7f]|\\\\[ -~])*+\"";
  private static final String ADDRESS =
      "[-A-Za-z0-9!#$%&'*+/=?^_`{|}~\\x80-\\xff]++(?:\\.[-A-Za-z0-9!#$%&'*+/=?^_`{|}~\\x80-\\xff]++)*+"
          + "@[-A-Za-z0-9_\\x80-\\xff]++(?:\\.[-A-Za-z0-9_\\x80-\\xff]++)*+";
  private static final String MAILBOX =
      "(?:(?:(?:%1$s|%2$s)[ \t]*+)*+<%3$s>|%3$s(?:[ \t]++\\([^()\\\\\\x00-\\x1f]*+\\))?)"
          .formatted(ATOM, QUOTED, ADDRESS);

  /** A list of addresses that can be read in one way only (RFC 5322 3.4). */
  private static final Pattern PLAIN =
      Pattern.compile("[ \t]*+%1$s[ \t]*+(?:,[ \t]*+%1$s[ \t]*+)*+".formatted(MAILBOX));

  /** What some programs obey in place of showing it: it may stand in no name. */
  private static final Pattern CONTROL_CHARACTERS =
      Pattern.compile("[\\x00-\\x08\\x0a-\\x1f\\x7f\\u202a-\\u202e\\u2066-\\u2069]");

  /**
   * Reads a whole field; empty if it names more than anybody can be.
   *
   * @param self who is named where nobody is
   */
  static Optional<AuthorField> read(String name, ByteString field, MailAddress self) {
    String text = field.decodeString(StandardCharsets.ISO_8859_1);
    int colon = text.indexOf(':') + 1;
    String value = text.substring(colon).replaceAll("[\r\n]", "");
    List<HeaderAddress> read = AddressParser.parse(value, MAX_ADDRESSES + 1);
    if (read.size() > MAX_ADDRESSES) {
      return Optional.empty();
    }
    List<Author> asRead = read.stream().map(Author::of).toList();
    boolean isPlain =
        PLAIN.matcher(value).matches()
            && !CONTROL_CHARACTERS.matcher(EncodedWords.decode(value)).find()
            && asRead.stream().allMatch(author -> author.isFullyQualified(self))
            && isSameWithoutEncodedWords(read, value);
    List<Author> authors = isPlain ? asRead : completed(asRead, self);
    ByteString octets =
        isPlain
            ? field
            : octets(
                text.substring(0, colon) + " ",
                authors.stream().map(Author::written).collect(Collectors.joining(",\r\n "))
                    + "\r\n");
    return Optional.of(new AuthorField(name, octets, addresses(authors), shown(authors)));
  }

  /** Some look for encoded words first and some for addresses: they must find the same ones. */
  private static boolean isSameWithoutEncodedWords(List<HeaderAddress> read, String value) {
    List<HeaderAddress> others = AddressParser.parse(value.replace("=?", "=_"), MAX_ADDRESSES + 1);
    return mailboxes(others).equals(mailboxes(read));
  }

  private static List<String> mailboxes(List<HeaderAddress> addresses) {
    return addresses.stream()
        .map(address -> address.mailbox().orElse("") + "@" + address.host().orElse(""))
        .toList();
  }

  /** The From field of a message that has none. */
  static AuthorField of(MailAddress author) {
    return new AuthorField(
        "from",
        octets("From: ", new Author("", author).written() + "\r\n"),
        List.of(author),
        List.of());
  }

  private static ByteString octets(String name, String value) {
    return ByteString.fromString(name, StandardCharsets.ISO_8859_1)
        .concat(ByteString.fromString(value, StandardCharsets.UTF_8));
  }

  private static List<MailAddress> addresses(List<Author> authors) {
    return authors.stream().map(Author::address).distinct().toList();
  }

  private static List<MailAddress> shown(List<Author> authors) {
    return authors.stream()
        .flatMap(author -> DisplayNameAddresses.findIn(author.name()).stream())
        .toList();
  }

  /**
   * Those who have an address. Words that have none belong to the name of who follows, as in {@code
   * Muster, Max <max@example.com>}; where nobody has one, they are the name of {@code self}.
   */
  private static List<Author> completed(List<Author> read, MailAddress self) {
    List<Author> authors = new ArrayList<>();
    List<String> words = new ArrayList<>();
    for (Author author : read) {
      if (author.isFullyQualified(self)) {
        words.add(author.name());
        authors.add(new Author(joined(words), author.address()));
        words.clear();
      } else {
        words.add(author.name().isEmpty() ? author.text() : author.name());
      }
    }
    if (authors.isEmpty()) {
      authors.add(new Author(joined(words), self));
    }
    return authors;
  }

  private static String joined(List<String> words) {
    String name = words.stream().filter(word -> !word.isEmpty()).collect(Collectors.joining(", "));
    // An encoded word with a comma in it, which it must not have, was in two pieces.
    return name.contains("=?") && SmtpPathSyntax.isAscii(name)
        ? Author.readable(EncodedWords.decode(name))
        : name;
  }

  /**
   * Somebody who is named.
   *
   * @param name as people read it
   */
  private record Author(String name, MailAddress address) {
    static Author of(HeaderAddress read) {
      String localPart = EncodedWords.decode(read.mailbox().orElse(""));
      String domain = EncodedWords.decode(read.host().orElse("")).replaceFirst("\\.{1,9}$", "");
      return new Author(
          readable(EncodedWords.decode(read.name().orElse(""))),
          new MailAddress(
              Unicode.normalize(localPart, Normalizer.Form.NFC), DomainName.normalize(domain)));
    }

    /** On one line, without what changes how the rest is shown. */
    private static String readable(String text) {
      String line = text.replaceAll("[\\p{C}\\s]+", " ").strip();
      return line.codePointCount(0, line.length()) <= MAX_NAME_LENGTH
          ? line
          : line.substring(0, line.offsetByCodePoints(0, MAX_NAME_LENGTH));
    }

    /** Whether it is an address, and not the name of somebody on some machine. */
    boolean isFullyQualified(MailAddress self) {
      String domain = address.domain();
      boolean isQualified =
          SmtpPathSyntax.isDomain(domain.replace('_', 'x'))
              && (domain.indexOf('.') >= 0 || domain.equals(self.domain()));
      return (isQualified || SmtpPathSyntax.isAddressLiteral(domain))
          && !address.localPart().isEmpty()
          && address.localPart().chars().noneMatch(Character::isISOControl);
    }

    /** What was written where an address should be. */
    String text() {
      return readable(
          address.localPart() + (address.domain().isEmpty() ? "" : "@" + address.domain()));
    }

    String written() {
      String mailbox = "<" + SmtpPathSyntax.mailbox(address) + ">";
      if (name.isEmpty()) {
        return mailbox;
      }
      return SmtpPathSyntax.isAscii(name) && !name.contains("=?")
          ? "\"" + name.replace("\\", "\\\\").replace("\"", "\\\"") + "\" " + mailbox
          : EncodedWords.encode(name).replace(" ", "\r\n ") + "\r\n " + mailbox;
    }
  }
}
