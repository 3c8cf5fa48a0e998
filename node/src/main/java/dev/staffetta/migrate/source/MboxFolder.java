package dev.staffetta.migrate.source;

import dev.staffetta.migrate.FolderInfo;
import dev.staffetta.migrate.source.MailSource.Item;
import dev.staffetta.migrate.source.MboxFile.Message;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** An mbox file as one folder. Used by one thread. */
final class MboxFolder implements MailSource.ItemReader {
  private final MboxFile file;
  private final GmailLabelParser labelParser;

  /** The messages by location, in file order. */
  private final Map<String, Message> messagesByLocation = new LinkedHashMap<>();

  MboxFolder(MboxFile file, GmailLabelParser labelParser) {
    this.file = file;
    this.labelParser = labelParser;
  }

  /**
   * Lists the messages.
   *
   * @param manifestEntry the folder's manifest entry, if any
   */
  MailSource.Listing list(Optional<FolderInfo> manifestEntry) throws IOException {
    MboxFile.Contents contents = file.scan(manifestEntry, false);
    List<Item> items = new ArrayList<>();
    for (Message message : contents.messages()) {
      String location = message.location();
      messagesByLocation.put(location, message);
      Set<String> flags = new HashSet<>(message.original().flags());
      message
          .labels()
          .map(labelParser::parse)
          .ifPresent(parsed -> flags.addAll(parsed.flags(labelParser.isUnreadGiven(), false)));
      items.add(new Item(message.original().withFlags(flags), location));
    }
    return new MailSource.Listing(
        contents.uidValidity(),
        contents.uidNext(),
        manifestEntry.map(FolderInfo::highestModseq).orElse(0L),
        items,
        Optional.of(UidlFormat.DOVECOT),
        this,
        contents.coverage());
  }

  @Override
  public List<Item> recognize(List<Item> items, Set<Long> imported) throws IOException {
    Map<String, Long> fingerprints = new HashMap<>();
    for (Message message : file.recognize(List.copyOf(messagesByLocation.values()), imported)) {
      fingerprints.put(message.location(), message.original().fingerprint());
    }
    return items.stream()
        .map(item -> item.with(item.original().withFingerprint(fingerprints.get(item.location()))))
        .toList();
  }

  @Override
  public void read(List<Item> items, boolean headerOnly, MailSource.ItemSink sink)
      throws IOException {
    MboxFile.read(items, messagesByLocation, sink);
  }
}
