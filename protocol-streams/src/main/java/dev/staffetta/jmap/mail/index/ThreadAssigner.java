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
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.Done;

/**
 * Assigns each email to a thread once, when a scan first finds it. The assignment is stored, so
 * that no other node and no later scan decides differently. Used for one scan at a time.
 */
final class ThreadAssigner {
  private final EmailMetadataStore metadataStore;
  private final ThreadKeyReader keyReader;
  private final Executor executor;
  private final ThreadLinkTable links = new ThreadLinkTable();
  private boolean hasUnsavedThreads;

  ThreadAssigner(EmailMetadataStore metadataStore, ThreadKeyReader keyReader, Executor executor) {
    this.metadataStore = metadataStore;
    this.keyReader = keyReader;
    this.executor = executor;
  }

  /** Loads the thread links for the first scan, and passes each stored assignment on. */
  CompletionStage<Done> load(Consumer<ThreadAssignment> consumer) {
    links.clear();
    return metadataStore.threads(consumer.andThen(this::link));
  }

  long sizeInBytes() {
    return links.sizeInBytes();
  }

  /** Whether the disk was too full for some assignments. Only a rebuild saves them. */
  boolean hasUnsavedThreads() {
    return hasUnsavedThreads;
  }

  private void link(ThreadAssignment assignment) {
    assignment.links().forEach(link -> links.putIfAbsent(link, assignment.thread()));
  }

  /**
   * Adds locations to the rows, assigning threads to new emails.
   *
   * @param earlier older rows, which may still have emails that are moving between mailboxes
   */
  CompletionStage<EmailRowTable> add(
      EmailRowTable rows, EmailRowTable earlier, List<LocatedEmail> added) {
    SortedMap<ContentId, List<MessageLocation>> locations = new TreeMap<>();
    for (LocatedEmail located : added) {
      locations
          .computeIfAbsent(
              located.mail(),
              mail -> new ArrayList<>(rows.find(mail).map(EmailRow::locations).orElse(List.of())))
          .add(located.place());
    }
    Map<ContentId, Long> threads = new HashMap<>();
    List<ContentId> unassigned = new ArrayList<>();
    for (ContentId mail : locations.keySet()) {
      rows.find(mail)
          .or(() -> earlier.find(mail))
          .ifPresentOrElse(row -> threads.put(mail, row.thread()), () -> unassigned.add(mail));
    }
    return loadAssignments(unassigned, threads)
        .thenCompose(this::assign)
        // Not on the store's thread, where other accounts' writes would wait for it.
        .thenApplyAsync(
            assigned -> {
              threads.putAll(assigned);
              SortedMap<ContentId, Optional<EmailRow>> changes = new TreeMap<>();
              locations.forEach(
                  (mail, all) ->
                      changes.put(mail, Optional.of(EmailRow.of(mail, threads.get(mail), all))));
              return rows.with(changes);
            },
            executor);
  }

  /** Loads stored thread assignments into {@code threads} and returns the emails that have none. */
  private CompletionStage<List<ContentId>> loadAssignments(
      List<ContentId> unassigned, Map<ContentId, Long> threads) {
    if (unassigned.isEmpty()) {
      return CompletableFuture.completedStage(List.of());
    }
    return metadataStore
        .threads(unassigned)
        .thenApply(
            known -> {
              List<ContentId> unknown = new ArrayList<>();
              for (int i = 0; i < unassigned.size(); i++) {
                if (known.get(i).isPresent()) {
                  threads.put(unassigned.get(i), known.get(i).get().thread());
                  link(known.get(i).get());
                } else {
                  unknown.add(unassigned.get(i));
                }
              }
              return unknown;
            });
  }

  /** Assigns threads to new emails. The assignments are stored before they are returned. */
  private CompletionStage<Map<ContentId, Long>> assign(List<ContentId> mails) {
    if (mails.isEmpty()) {
      return CompletableFuture.completedStage(Map.of());
    }
    return keyReader
        .read(mails)
        .thenCompose(
            keys -> {
              List<ThreadAssignment> assigned =
                  keys.stream().map(each -> each.assignThread(links)).toList();
              Map<ContentId, Long> threads = new HashMap<>();
              assigned.forEach(each -> threads.put(each.mail(), each.thread()));
              for (ContentId mail : mails) {
                threads.computeIfAbsent(
                    mail, lost -> ThreadKeys.ofMissingContent(lost).assignThread(links).thread());
              }
              return metadataStore
                  .saveThreads(assigned)
                  .thenApply(
                      isSaved -> {
                        hasUnsavedThreads |= !isSaved;
                        return threads;
                      });
            });
  }
}
