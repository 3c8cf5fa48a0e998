package dev.staffetta.jmap.mail.index;

import dev.staffetta.jmap.mail.index.EmailLocationDiff.LocatedEmail;
import dev.staffetta.jmap.mail.index.EmailMetadataStore.ThreadAssignment;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.EmailIndex.MessageLocation;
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
final class ThreadAssigner {
  private final EmailMetadataStore memory;
  private final ThreadKeyReader reader;
  private final ThreadLinkTable links = new ThreadLinkTable();

  ThreadAssigner(EmailMetadataStore memory, ThreadKeyReader reader) {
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

  private void link(ThreadAssignment threaded) {
    threaded.links().forEach(link -> links.putIfAbsent(link, threaded.thread()));
  }

  /**
   * Rows with more places.
   *
   * @param earlier may know mails that are on their way from one mailbox to another
   */
  CompletionStage<EmailRowTable> add(
      EmailRowTable rows, EmailRowTable earlier, List<LocatedEmail> come) {
    SortedMap<ContentId, List<MessageLocation>> places = new TreeMap<>();
    for (LocatedEmail placed : come) {
      places
          .computeIfAbsent(
              placed.mail(),
              mail -> new ArrayList<>(rows.find(mail).map(EmailRow::locations).orElse(List.of())))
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
              SortedMap<ContentId, Optional<EmailRow>> changes = new TreeMap<>();
              places.forEach(
                  (mail, all) ->
                      changes.put(mail, Optional.of(EmailRow.of(mail, threads.get(mail), all))));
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
              List<ThreadAssignment> joined =
                  keys.stream().map(one -> one.assignThread(links)).toList();
              Map<ContentId, Long> threads = new HashMap<>();
              joined.forEach(one -> threads.put(one.mail(), one.thread()));
              for (ContentId mail : mails) {
                threads.computeIfAbsent(
                    mail, lost -> ThreadKeys.ofMissingContent(lost).assignThread(links).thread());
              }
              return memory.saveThreads(joined).thenApply(done -> threads);
            });
  }
}
