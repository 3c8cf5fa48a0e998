package dev.staffetta.migrate.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingOutputStream;
import dev.staffetta.migrate.FolderInfo;
import dev.staffetta.migrate.source.MailSource.Item;
import dev.staffetta.model.MessageOriginal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One mbox file. It is read twice: to list its messages, and to copy those that are wanted. A
 * message is recognized by the hash of its content without the status fields.
 */
final class MboxFolder implements MailSource.ItemReader {
  private static final Pattern START = Pattern.compile("(\\xEF\\xBB\\xBF)?[\\r\\n]*(From |\\z)");

  private record Place(long offset, long hash) {}

  private final Path file;
  private final MboxQuoting quoting;
  private final Map<String, Place> places = new HashMap<>();

  MboxFolder(Path file, MboxQuoting quoting) {
    this.file = file;
    this.quoting = quoting;
  }

  /** Whether the file is empty or begins as an mbox does. */
  static boolean isMbox(Path file) throws IOException {
    return START.matcher(beginning(file)).lookingAt();
  }

  private static String beginning(Path file) throws IOException {
    try (InputStream in = SourceFiles.open(file)) {
      return new String(in.readNBytes(256), ISO_8859_1);
    } catch (IOException e) {
      throw new IOException("cannot read " + file + ": " + SourceText.reason(e), e);
    }
  }

  /**
   * @param exported what the manifest says of the folder
   */
  MailSource.Listing list(Optional<FolderInfo> exported) throws IOException {
    long uidValidity = exported.map(FolderInfo::uidValidity).orElse(0L);
    long uidNext = exported.map(FolderInfo::uidNext).orElse(0L);
    long lastUid = 0;
    List<Item> items = new ArrayList<>();
    Map<Long, Integer> copies = new HashMap<>();
    Instant modified = Files.getLastModifiedTime(file).toInstant();
    int first = beginning(file).indexOf("From ");
    try (FileChannel channel = FileChannel.open(file, LinkOption.NOFOLLOW_LINKS)) {
      MboxParser parser = new MboxParser(channel, first < 0 ? channel.size() : first, quoting);
      while (parser.hasNext()) {
        long offset = parser.offset();
        HashingOutputStream hash =
            new HashingOutputStream(Hashing.murmur3_128(), OutputStream.nullOutputStream());
        MboxStatus status = parser.next(hash);
        if (offset == first && status.uidValidity() != 0) {
          uidValidity = status.uidValidity();
          uidNext = status.lastUid() + 1;
          if (status.isFolderData()) {
            continue;
          }
        }
        // A sender can forge X-UID, so only those count that the server can have assigned.
        long uid = status.uid() > lastUid && status.uid() < uidNext ? status.uid() : 0;
        lastUid = Math.max(lastUid, uid);
        Place place = new Place(offset, hash.hash().asLong());
        long identity = place.hash() + 31 * status.date().orElse(Instant.EPOCH).getEpochSecond();
        long fingerprint =
            Hashing.murmur3_128()
                .newHasher()
                .putLong(identity)
                .putInt(copies.merge(identity, 1, Integer::sum))
                .hash()
                .asLong();
        String location = "the message at byte " + offset;
        places.put(location, place);
        items.add(
            new Item(
                new MessageOriginal(
                    uidValidity,
                    uid,
                    fingerprint,
                    status.date().orElse(modified),
                    status.flags(),
                    status.uidl()),
                location));
      }
    }
    return new MailSource.Listing(
        uidValidity,
        uidNext,
        exported.map(FolderInfo::highestModseq).orElse(0L),
        items,
        Optional.of(UidlFormat.DOVECOT),
        this);
  }

  @Override
  public void read(List<Item> items, boolean headerOnly, MailSource.ItemSink sink)
      throws IOException {
    try (FileChannel channel = FileChannel.open(file, LinkOption.NOFOLLOW_LINKS)) {
      MboxParser parser = new MboxParser(channel, channel.size(), quoting);
      for (Item item : items) {
        Place place = places.get(item.location());
        sink.accept(
            item,
            out -> {
              HashingOutputStream hash =
                  new HashingOutputStream(Hashing.murmur3_128(), new CrlfOutputStream(out));
              parser.seek(place.offset());
              if (parser.hasNext()) {
                parser.next(hash);
              }
              if (hash.hash().asLong() != place.hash()) {
                throw new IOException(file + " changed during the import; run it again");
              }
            });
      }
    }
  }
}
