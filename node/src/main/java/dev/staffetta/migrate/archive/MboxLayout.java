package dev.staffetta.migrate.archive;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Lists;
import dev.staffetta.migrate.FolderInfo;
import dev.staffetta.migrate.MessageInfo;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** One mboxrd file for each folder (RFC 4155), with flags and UIDs in header fields. */
final class MboxLayout implements ArchiveWriter.Layout {
  private static final DateTimeFormatter FROM_DATE =
      DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss uuuu", Locale.US).withZone(ZoneOffset.UTC);

  private final ArchiveTarget target;
  private final Set<String> lowerCasePaths = new HashSet<>();
  private Optional<OutputStream> file = Optional.empty();

  /** The X-IMAPbase field, until it is written into the open folder's first message. */
  private Optional<String> imapBase = Optional.empty();

  MboxLayout(ArchiveTarget target) {
    this.target = target;
  }

  @Override
  public String beginFolder(FolderInfo folder) throws IOException {
    String path = FileNames.mbox(folder.name());
    // The file systems of Windows and macOS ignore case.
    for (int n = 2; !lowerCasePaths.add(path.toLowerCase(Locale.ROOT)); n++) {
      path = FileNames.mbox(folder.name() + " (" + n + ")");
    }
    file = Optional.of(target.create(path));
    imapBase =
        Optional.of(
            String.format(
                Locale.ROOT, "X-IMAPbase: %d %010d", folder.uidValidity(), folder.uidNext() - 1));
    return path;
  }

  @Override
  public OutputStream beginMessage(MessageInfo message) throws IOException {
    List<String> fields = new ArrayList<>(imapBase.stream().toList());
    imapBase = Optional.empty();
    fields.add("X-UID: " + message.uid());
    fields.add(message.flags().contains("\\Seen") ? "Status: RO" : "Status: O");
    addField(
        fields,
        "X-Status",
        MboxFields.X_STATUS.entrySet().stream()
            .filter(flag -> message.flags().contains(flag.getValue()))
            .map(flag -> flag.getKey().toString())
            .collect(Collectors.joining()));
    List<String> keywords =
        message.flags().stream().filter(flag -> !flag.startsWith("\\")).toList();
    addField(
        fields,
        "X-Keywords",
        Lists.partition(keywords, 6).stream()
            .map(some -> String.join(" ", some))
            .collect(Collectors.joining("\n ")));
    addField(fields, "X-UIDL", message.uidl().orElse(""));
    String head =
        "From MAILER-DAEMON "
            + FROM_DATE.format(Instant.ofEpochSecond(message.date()))
            + "\n"
            + MboxFields.COUNT
            + ": "
            + fields.size()
            + "\n"
            + String.join("\n", fields)
            + "\n";
    file.orElseThrow().write(head.getBytes(UTF_8));
    return new QuotingStream(file.get());
  }

  private static void addField(List<String> fields, String name, String value) {
    if (!value.isEmpty()) {
      fields.add(name + ": " + value);
    }
  }

  @Override
  public void endFolder() throws IOException {
    Optional<OutputStream> ended = file;
    file = Optional.empty();
    if (ended.isPresent()) {
      ended.get().close();
    }
  }

  @Override
  public void finish(List<FolderInfo> folders) {
    // The manifest holds the subscriptions.
  }

  /** Adds a {@code >} to each line that matches {@code >*From }, and ends the message on close. */
  private static final class QuotingStream extends OutputStream {
    private static final byte[] FROM = "From ".getBytes(US_ASCII);

    private final OutputStream out;

    /** The number of bytes of "From " that are held back; -1 if the line can no longer match. */
    private int matchedLength;

    private byte lastByte = '\n';

    QuotingStream(OutputStream out) {
      this.out = out;
    }

    @Override
    public void write(int octet) throws IOException {
      write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      byte[] quoted = new byte[length + length / FROM.length + 2 * FROM.length];
      int size = 0;
      for (int i = from; i < from + length; i++) {
        lastByte = bytes[i];
        if (matchedLength >= 0 && lastByte == FROM[matchedLength]) {
          if (++matchedLength == FROM.length) {
            quoted[size++] = '>';
            size = release(quoted, size);
          }
          continue;
        }
        if (matchedLength > 0 || (matchedLength == 0 && lastByte != '>')) {
          size = release(quoted, size);
        }
        quoted[size++] = lastByte;
        matchedLength = lastByte == '\n' ? 0 : matchedLength;
      }
      out.write(quoted, 0, size);
    }

    private int release(byte[] quoted, int size) {
      System.arraycopy(FROM, 0, quoted, size, matchedLength);
      int end = size + matchedLength;
      matchedLength = -1;
      return end;
    }

    @Override
    public void close() throws IOException {
      out.write(FROM, 0, Math.max(0, matchedLength));
      out.write((lastByte == '\n' ? "\n" : "\n\n").getBytes(US_ASCII));
    }
  }
}
