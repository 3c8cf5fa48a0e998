package dev.staffetta.jmap.mail.index;

import dev.staffetta.jmap.mail.index.MailMemory.Threaded;
import dev.staffetta.jmap.mail.index.PlaceChanges.PlacedMail;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Mails.Place;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/**
 * Assigns each email to a thread once, when a scan first finds it. The assignment is stored, so
 * that no other node and no later scan decides differently. Used for one scan at a time.
 */
final class Threading {
  private final MailMemory memory;
  private final ThreadReader reader;
  private final LinkTable links = new LinkTable();

  Threading(MailMemory memory, ThreadReader reader) {
    this.memory = memory;
    this.reader = reader;
  }

  /** Learns, before the first look, by what earlier mails may be found. */
  CompletionStage<Done> prepare(boolean isFirst) {
    if (!isFirst) {
      return CompletableFuture.completedStage(Done.getInstance());
    }
    links.clear();
    return memory.threads(this::link);
  }

  private void link(Threaded threaded) {
    threaded.links().forEach(link -> links.putIfAbsent(link, threaded.thread()));
  }

  /**
   * Rows with more places.
   *
   * @param earlier may know mails that are on their way from one mailbox to another
   */
  CompletionStage<MailRows> add(MailRows rows, MailRows earlier, List<PlacedMail> come) {
    SortedMap<ContentId, List<Place>> places = new TreeMap<>();
    for (PlacedMail placed : come) {
      places
          .computeIfAbsent(
              placed.mail(),
              mail -> new ArrayList<>(rows.find(mail).map(MailRow::places).orElse(List.of())))
          .add(placed.place());
    }
    Map<ContentId, Long> threads = new HashMap<>();
    List<ContentId> unmet = new ArrayList<>();
    for (ContentId mail : places.keySet()) {
      rows.find(mail)
          .or(() -> earlier.find(mail))
          .ifPresentOrElse(row -> threads.put(mail, row.thread()), () -> unmet.add(mail));
    }
    return recall(unmet, threads)
        .thenCompose(this::join)
        .thenApply(
            joined -> {
              threads.putAll(joined);
              SortedMap<ContentId, Optional<MailRow>> changes = new TreeMap<>();
              places.forEach(
                  (mail, all) ->
                      changes.put(mail, Optional.of(MailRow.of(mail, threads.get(mail), all))));
              return rows.with(changes);
            });
  }

  /** Those that are in no thread yet. */
  private CompletionStage<List<ContentId>> recall(
      List<ContentId> unmet, Map<ContentId, Long> threads) {
    if (unmet.isEmpty()) {
      return CompletableFuture.completedStage(List.of());
    }
    return memory
        .threads(unmet)
        .thenApply(
            known -> {
              List<ContentId> unknown = new ArrayList<>();
              for (int i = 0; i < unmet.size(); i++) {
                if (known.get(i).isPresent()) {
                  threads.put(unmet.get(i), known.get(i).get().thread());
                  link(known.get(i).get());
                } else {
                  unknown.add(unmet.get(i));
                }
              }
              return unknown;
            });
  }

  /** Finds the threads of new mails; nobody is told of them before they are kept. */
  private CompletionStage<Map<ContentId, Long>> join(List<ContentId> mails) {
    if (mails.isEmpty()) {
      return CompletableFuture.completedStage(Map.of());
    }
    return reader
        .read(mails)
        .thenCompose(
            keys -> {
              List<Threaded> joined = keys.stream().map(one -> one.join(links)).toList();
              Map<ContentId, Long> threads = new HashMap<>();
              joined.forEach(one -> threads.put(one.mail(), one.thread()));
              for (ContentId mail : mails) {
                threads.computeIfAbsent(mail, lost -> ThreadKeys.ofLost(lost).join(links).thread());
              }
              return memory.remember(joined).thenApply(done -> threads);
            });
  }
}
