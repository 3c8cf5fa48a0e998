package dev.staffetta.mailbox;

import com.google.common.primitives.Longs;
import dev.staffetta.model.MailboxView;
import dev.staffetta.ports.MailboxImports.ImportRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Finds the imported POP3 unique-ids of a view's messages. Its memory follows the number of those
 * messages, however many records there are. Used by one stream at a time.
 *
 * <p>Of equal unique-ids the one with the lowest UID stays, even if its message is expunged, so
 * that none changes its meaning. One that another message would have by default is dropped too.
 */
final class ImportedUidls {
  private final MailboxView view;
  private final SortedMap<Long, String> uidlByUid = new TreeMap<>();
  private final Map<String, Long> uidByUidl = new HashMap<>();
  private boolean hasExpunged;

  private ImportedUidls(MailboxView view) {
    this.view = view;
  }

  /**
   * Reads the unique-ids, by UID.
   *
   * @param records consumed a second time if some belong to expunged messages
   */
  static CompletionStage<Map<Long, String>> read(
      MailboxView view, Source<ImportRecord, ?> records, Materializer materializer) {
    ImportedUidls found = new ImportedUidls(view);
    return records
        .runForeach(found::collect, materializer)
        .thenCompose(
            done -> {
              found.uidlByUid.forEach((uid, uidl) -> found.uidByUidl.putIfAbsent(uidl, uid));
              return found.hasExpunged && !found.uidByUidl.isEmpty()
                  ? records.runForeach(found::dropIfExpungedHadIt, materializer)
                  : CompletableFuture.completedStage(done);
            })
        .thenApply(done -> found.distinct());
  }

  private void collect(ImportRecord record) {
    if (exists(record.uid())) {
      record.original().uidl().ifPresent(uidl -> uidlByUid.put(record.uid(), uidl));
    } else {
      hasExpunged |= record.original().uidl().isPresent();
    }
  }

  private void dropIfExpungedHadIt(ImportRecord record) {
    if (!exists(record.uid())) {
      record
          .original()
          .uidl()
          .filter(uidl -> uidByUidl.containsKey(uidl) && uidByUidl.get(uidl) > record.uid())
          .ifPresent(uidByUidl::remove);
    }
  }

  private Map<Long, String> distinct() {
    String prefix = view.uidValidity() + ".";
    Map<Long, String> kept = new HashMap<>();
    uidByUidl.forEach(
        (uidl, uid) -> {
          Long named =
              uidl.startsWith(prefix) ? Longs.tryParse(uidl.substring(prefix.length())) : null;
          if (named == null || uidlByUid.containsKey(named) || !exists(named)) {
            kept.put(uid, uidl);
          }
        });
    return kept;
  }

  private boolean exists(long uid) {
    return view.messages().sequenceNumber(uid) > 0;
  }
}
