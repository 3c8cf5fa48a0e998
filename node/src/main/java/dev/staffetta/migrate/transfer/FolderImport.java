package dev.staffetta.migrate.transfer;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import dev.staffetta.migrate.FolderInfo;
import dev.staffetta.migrate.ImportTarget;
import dev.staffetta.migrate.MessageChange;
import dev.staffetta.migrate.MessageInfo;
import dev.staffetta.migrate.source.Coverage;
import dev.staffetta.migrate.source.ImportLimits;
import dev.staffetta.migrate.source.MailSource;
import dev.staffetta.migrate.source.MailSource.Item;
import dev.staffetta.migrate.source.UidlStrategy;
import dev.staffetta.model.Keywords;
import dev.staffetta.model.MessageOriginal;
import dev.staffetta.ports.MailboxImports;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.DoubleConsumer;
import java.util.stream.Collectors;

/**
 * Brings one folder up to date with its source, and accounts for each of the source's messages. It
 * can be run again after any failure, and expunges nothing itself. Used by one thread.
 */
final class FolderImport {
  private static final int CHANGES_PER_REQUEST = 5000;

  private final FolderNames.Named source;
  private final Optional<String> specialUse;
  private final ImportOptions options;
  private final UidlStrategy uidlStrategy;
  private final DuplicateFilter duplicateFilter;
  private final ImportReport report;

  /** The last attempt that got as far as listing the folder. */
  private Optional<Attempt> lastAttempt = Optional.empty();

  private BatchUploader.Counts uploadCounts = BatchUploader.Counts.NONE;
  private long storedByAllAttempts;
  private Optional<PendingExpunge> pendingExpunge = Optional.empty();

  private record Attempt(Coverage coverage, int listed, int wanted) {}

  /**
   * Prepares the import of one folder.
   *
   * @param specialUse the special-use attribute that the folder is to get
   */
  FolderImport(
      FolderNames.Named source,
      Optional<String> specialUse,
      ImportOptions options,
      UidlStrategy uidlStrategy,
      DuplicateFilter duplicateFilter,
      ImportReport report) {
    this.source = source;
    this.specialUse = specialUse;
    this.options = options;
    this.uidlStrategy = uidlStrategy;
    this.duplicateFilter = duplicateFilter;
    this.report = report;
  }

  /** Tells the duplicate filter what earlier runs imported into this folder. */
  void keepImportedInPlace(ImportDestination destination) throws DestinationException {
    if (source.folder().opener().isPresent()) {
      FolderInfo folder =
          new FolderInfo(source.name(), true, specialUse, source.folder().subscribed(), 0, 0, 0);
      options.limits().beginFolder();
      for (MessageOriginal imported :
          imported(destination, destination.begin(folder), 0).values()) {
        options.limits().hold(ImportLimits.FINGERPRINT_BYTES);
        duplicateFilter.keepInPlace(imported);
      }
    }
  }

  /**
   * Makes one attempt to import the folder.
   *
   * @param progress receives the fraction of the folder that is done
   */
  void run(ImportDestination destination, DoubleConsumer progress)
      throws IOException, DestinationException {
    Optional<Boolean> subscribed = source.folder().subscribed();
    if (source.folder().opener().isEmpty()) {
      destination.begin(
          new FolderInfo(source.name(), false, Optional.empty(), subscribed, 0, 0, 0));
      return;
    }
    options.limits().beginFolder();
    MailSource.Listing listing = source.folder().opener().get().open();
    options.limits().checkMessageCount(source.name(), listing.items().size(), 0);
    List<Item> items = uidlStrategy.assign(listing).stream().map(this::sanitize).toList();
    FolderInfo folder =
        new FolderInfo(
            source.name(),
            true,
            specialUse,
            subscribed,
            listing.uidValidity(),
            listing.uidNext(),
            listing.highestModseq());
    ImportTarget target = destination.begin(folder);
    Map<Long, MessageOriginal> imported = imported(destination, target, items.size());
    items =
        listing
            .reader()
            .recognize(
                items,
                imported.values().stream()
                    .map(MessageOriginal::fingerprint)
                    .collect(Collectors.toSet()));
    DuplicateFilter.Selection selection =
        duplicateFilter.select(source, listing, items, imported.values());
    ImportPlan plan =
        ImportPlan.of(selection.items(), imported, listing.uidValidity(), target.status(), options);
    lastAttempt =
        Optional.of(new Attempt(selection.coverage(), plan.total(), plan.missing().size()));
    reportRenumbering(plan, target.status(), listing.uidValidity(), !imported.isEmpty());
    target = upload(destination, target, listing, plan, progress);
    for (List<MessageChange> batch : Lists.partition(plan.changes(), CHANGES_PER_REQUEST)) {
      target = destination.change(target, batch);
      report.addUpdated(batch.size());
    }
    destination.finish(target, folder);
    if (options.expunges() && plan.isMixed()) {
      notice(
          "nothing is expunged, because it has mail from another source with the same UIDVALIDITY");
    } else if (options.expunges() && !plan.gone().isEmpty()) {
      plan.gone().forEach(uid -> options.limits().hold(heapBytes(imported.get(uid))));
      pendingExpunge =
          Optional.of(new PendingExpunge(folder, Maps.toMap(plan.gone(), imported::get)));
    }
  }

  /** The imported messages that the source's folder no longer has, if they are to be expunged. */
  Optional<PendingExpunge> expunge() {
    return pendingExpunge;
  }

  /**
   * Reports what is missing, after the last attempt.
   *
   * @param hasFailed whether that attempt failed, which the caller reports
   */
  void reportMissing(boolean hasFailed) {
    if (lastAttempt.isEmpty()) {
      report.addMissing(source.folder().count().orElse(0));
      return;
    }
    Coverage coverage = lastAttempt.get().coverage();
    report.addSkipped(coverage.skipped().size() + uploadCounts.skipped());
    coverage.skipped().forEach(one -> error(one.location() + " is skipped: " + one.reason()));
    coverage.gaps().forEach(this::error);
    long unlisted = coverage.unlisted(lastAttempt.get().listed());
    if (unlisted > 0) {
      long count = coverage.count().orElseThrow();
      error("the source counts " + count + " messages, but lists only " + (count - unlisted));
    }
    long unread =
        Math.max(
            0,
            lastAttempt.get().wanted()
                - uploadCounts.stored()
                - uploadCounts.skipped()
                - uploadCounts.empty());
    if (unread > 0 && !hasFailed) {
      error(unread + " of the listed messages did not arrive from the source");
    }
    report.addMissing(unlisted + unread);
  }

  /** Reports the messages that did not need to be imported, after the last attempt. */
  void reportUnneeded(boolean hasFailed) {
    lastAttempt.ifPresent(
        attempt -> {
          if (!hasFailed) {
            report.addFolder();
          }
          long storedByEarlierAttempts = storedByAllAttempts - uploadCounts.stored();
          report.addPresent(
              Math.max(0, attempt.listed() - attempt.wanted() - storedByEarlierAttempts));
          report.addLeftOut(uploadCounts.empty());
          attempt
              .coverage()
              .leftOut()
              .forEach(group -> report.leaveOut(source.name(), group.count(), group.reason()));
        });
  }

  /** The messages imported earlier, by their local UID. */
  private Map<Long, MessageOriginal> imported(
      ImportDestination destination, ImportTarget target, int listed) throws DestinationException {
    Map<Long, MessageOriginal> imported = new HashMap<>();
    if (target.status().position() > 0) {
      destination.forEachImported(
          target,
          entry -> {
            MessageOriginal original = entry.source().toOriginal();
            MessageOriginal replaced = imported.put(entry.uid(), original);
            options.limits().checkMessageCount(source.name(), listed, imported.size());
            options
                .limits()
                .holdForFolder(heapBytes(original) - (replaced == null ? 0 : heapBytes(replaced)));
          });
    }
    return imported;
  }

  private static long heapBytes(MessageOriginal record) {
    return 256 + record.flags().stream().mapToLong(flag -> 48 + flag.length()).sum();
  }

  private ImportTarget upload(
      ImportDestination destination,
      ImportTarget target,
      MailSource.Listing listing,
      ImportPlan plan,
      DoubleConsumer progress)
      throws IOException, DestinationException {
    uploadCounts = BatchUploader.Counts.NONE;
    if (plan.missing().isEmpty()) {
      return target;
    }
    double total = plan.total();
    BatchUploader uploader =
        new BatchUploader(
            destination,
            target,
            source.name(),
            options.limits().maxMessageBytes(),
            report,
            count -> progress.accept((total - plan.missing().size() + count) / total));
    try (uploader) {
      return uploader.upload(listing.reader(), plan.missing());
    } finally {
      uploadCounts = uploader.counts();
      storedByAllAttempts += uploadCounts.stored();
    }
  }

  private void reportRenumbering(
      ImportPlan plan, MailboxImports.Status status, long uidValidity, boolean wasImportedInto) {
    if (uidValidity == 0 || plan.renumbered() == 0) {
      return;
    }
    String messages =
        plan.renumbered()
            + (plan.renumbered() == 1 ? " message gets a new UID" : " messages get new UIDs");
    if (status.uidValidity() == uidValidity) {
      notice(messages + ", because the source has none or other mail has arrived here since");
    } else if (wasImportedInto && plan.missing().size() == plan.total()) {
      notice(messages + " beside those of an earlier import, whose source had another UIDVALIDITY");
    } else {
      notice(messages + ", because the folder already had mail; IMAP clients download it again");
    }
  }

  /** Drops or clamps flags, UIDLs and dates that could not be sent to a client. */
  private Item sanitize(Item item) {
    MessageOriginal original = item.original();
    Set<String> flags = new HashSet<>();
    for (String flag : new TreeSet<>(original.flags())) {
      if (MessageInfo.isFlag(flag) && flags.size() < Keywords.MAX_IN_MAILBOX) {
        flags.add(flag);
      } else if (!flag.equalsIgnoreCase("\\Recent")) {
        notice("the flag '" + flag + "' is not valid in IMAP, or one too many, and is left out");
      }
    }
    Optional<String> uidl = original.uidl().filter(MessageInfo::isUidl);
    if (!uidl.equals(original.uidl())) {
      notice(item.location() + ": its UIDL is not valid in POP3, so it gets a new one");
    }
    long date = original.internalDate().getEpochSecond();
    long validDate = Math.max(MessageInfo.MIN_DATE, Math.min(MessageInfo.MAX_DATE, date));
    return item.with(
        new MessageOriginal(
            original.uidValidity(),
            original.uid(),
            original.fingerprint(),
            Instant.ofEpochSecond(validDate),
            flags,
            uidl));
  }

  private void error(String text) {
    report.error(source.name() + ": " + text);
  }

  private void notice(String text) {
    report.notice(source.name() + ": " + text);
  }
}
