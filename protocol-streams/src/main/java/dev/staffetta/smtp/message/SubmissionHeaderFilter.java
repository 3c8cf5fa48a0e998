package dev.staffetta.smtp.message;

import dev.staffetta.mime.HeaderFolder;
import dev.staffetta.smtp.grammar.SmtpReply;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.util.ByteString;

/**
 * Prepares the header of a submitted message for sending (RFC 6409 8): adds missing fields, keeps
 * lines within the legal length, normalizes the author fields so that all clients display the same,
 * and hides blind copies. The author fields are retained for verification once the message is
 * complete.
 */
final class SubmissionHeaderFilter extends IncomingHeaderFilter {
  /** RFC 5322 3.6.3, 3.6.6. */
  private static final Set<String> BLIND = Set.of("bcc", "resent-bcc");

  static final Set<String> AUTHORS = Set.of("from", "sender", "resent-from", "resent-sender");

  /** Far above what programs write; a longer field names nobody who can be checked. */
  private static final int MAX_AUTHORS_IN_OCTETS = 32 * 1024;

  /** A message is sent again a few times at most (RFC 5322 3.6.6). */
  private static final int MAX_AUTHOR_FIELDS = 50;

  private static final SmtpReply MANY_FROM =
      SmtpReply.of(554, "5.6.0", "the message has more than one From field (RFC 5322 3.6)");

  private static final SmtpReply TOO_LONG =
      SmtpReply.of(550, "5.7.1", "From, Sender or Resent-From is too long to be verified");

  private static final SmtpReply BARE_CR =
      SmtpReply.of(554, "5.6.0", "the header has a CR without an LF (RFC 5322 2.2)");

  private final DefaultHeaderFields missing;
  private final HeaderFolder folder = new HeaderFolder();
  private final List<AuthorField> authors = new ArrayList<>();
  private boolean hasDate;
  private boolean hasMessageId;
  private Optional<SmtpReply> fault = Optional.empty();

  /** Of the field at hand. */
  private String name = "";

  /** The field at hand, if it names authors. */
  private final ByteArrayOutputStream held = new ByteArrayOutputStream();

  private byte lastOctet = '\n';
  private boolean isAfterCr;

  SubmissionHeaderFilter(DefaultHeaderFields missing, int maxReceivedFields) {
    super(maxReceivedFields);
    this.missing = missing;
  }

  @Override
  List<AuthorField> authors() {
    return authors;
  }

  @Override
  Optional<SmtpReply> rejection() {
    return fault;
  }

  @Override
  public void field(String next, byte[] bytes, int from, int to) {
    endField();
    countHop(next);
    if (next.isEmpty()) {
      // Text: else a reader might find a field below that was not seen here.
      complete();
      endHeader();
      body(bytes, from, to);
      return;
    }
    name = next;
    hasDate |= next.equals("date");
    hasMessageId |= next.equals("message-id");
    more(bytes, from, to);
  }

  @Override
  public void more(byte[] bytes, int from, int to) {
    refuseBareCr(bytes, from, to);
    if (AUTHORS.contains(name)) {
      held.write(bytes, from, Math.min(to - from, MAX_AUTHORS_IN_OCTETS + 1 - held.size()));
    } else if (!BLIND.contains(name)) {
      write(bytes, from, to);
    }
  }

  /** The relay would send it as a line end, and so as the start of a field that was not checked. */
  private void refuseBareCr(byte[] bytes, int from, int to) {
    for (int i = from; i < to; i++) {
      if (isAfterCr && bytes[i] != '\n') {
        fault = Optional.of(BARE_CR);
      }
      isAfterCr = bytes[i] == '\r';
    }
  }

  private void write(byte[] bytes, int from, int to) {
    if (from < to) {
      folder.write(bytes, from, to, out());
      lastOctet = bytes[to - 1];
    }
  }

  private void write(ByteString octets) {
    write(octets.toArrayUnsafe(), 0, octets.length());
  }

  private void write(String text) {
    write(ByteString.fromString(text));
  }

  @Override
  public void end(byte[] bytes, int from, int to) {
    endField();
    complete();
  }

  @Override
  void finishHeader() {
    endField();
    complete();
  }

  private void endField() {
    if (held.size() > 0) {
      Optional<AuthorField> field =
          held.size() <= MAX_AUTHORS_IN_OCTETS && authors.size() < MAX_AUTHOR_FIELDS
              ? AuthorField.read(
                  name, ByteString.fromArrayUnsafe(held.toByteArray()), missing.author())
              : Optional.empty();
      field.ifPresentOrElse(this::endAuthors, () -> fault = Optional.of(TOO_LONG));
    }
    held.reset();
    name = "";
  }

  /**
   * Of several From fields some programs show one and some another (RFC 5322 3.6): so there is one.
   * Others are left out if they name nobody else.
   */
  private void endAuthors(AuthorField field) {
    boolean isFrom = field.name().equals("from");
    if (!isFrom || !hasFrom()) {
      authors.add(isFrom ? 0 : authors.size(), field);
      write(field.octets());
    } else if (!authors.get(0).addresses().containsAll(field.addresses())) {
      fault = Optional.of(MANY_FROM);
    }
  }

  private boolean hasFrom() {
    return !authors.isEmpty() && authors.get(0).name().equals("from");
  }

  /** Ends the header with what it lacks, and its empty line. */
  private void complete() {
    if (lastOctet != '\n') {
      write("\r\n");
    }
    if (!hasFrom()) {
      AuthorField author = AuthorField.of(missing.author());
      authors.add(0, author);
      write(author.octets());
    }
    write(hasDate ? "" : missing.date());
    write(hasMessageId ? "" : missing.messageId());
    write("\r\n");
    folder.finish(out());
  }
}
