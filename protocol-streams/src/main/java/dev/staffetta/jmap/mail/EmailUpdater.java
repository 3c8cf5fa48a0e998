package dev.staffetta.jmap.mail;

import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.StoreMode;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.EmailIndex.Email;
import dev.staffetta.ports.EmailIndex.MessageLocation;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.Mailboxes.Expunge;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Changes the keywords and mailboxes of stored emails, and destroys emails. An email is added to
 * its new mailboxes before it is removed from the old ones: a crash may leave it in both, but never
 * in none.
 */
record EmailUpdater(JmapCallContext context) {
  private Mailboxes mailboxes() {
    return context.ports().mailboxes();
  }

  private MailboxId id(long mailbox) {
    return new MailboxId(context.account(), mailbox);
  }

  /** The UIDs of places, by their mailboxes. */
  private static Map<Long, UidSet> byMailbox(Collection<Email> mails) {
    Map<Long, List<Long>> uids = new TreeMap<>();
    for (Email mail : mails) {
      for (MessageLocation place : mail.places()) {
        uids.computeIfAbsent(place.mailbox(), unmet -> new ArrayList<>()).add(place.uid());
      }
    }
    Map<Long, UidSet> sets = new TreeMap<>();
    uids.forEach(
        (mailbox, all) ->
            sets.put(mailbox, UidSet.of(all.stream().mapToLong(Long::longValue).toArray())));
    return sets;
  }

  private static CompletionStage<Void> done() {
    return CompletableFuture.completedStage(null);
  }

  /** Gives some mails the same keywords, or adds and takes away the same. */
  CompletionStage<Void> updateKeywords(Collection<Email> mails, EmailPatch change) {
    CompletionStage<Void> marked = done();
    for (Map.Entry<Long, UidSet> some : byMailbox(mails).entrySet()) {
      if (change.keywords().isPresent()) {
        marked = updateKeywords(marked, some, StoreMode.REPLACE, change.keywords().get());
      }
      if (!change.keywordsAdded().isEmpty()) {
        marked = updateKeywords(marked, some, StoreMode.ADD, change.keywordsAdded());
      }
      if (!change.keywordsRemoved().isEmpty()) {
        marked = updateKeywords(marked, some, StoreMode.REMOVE, change.keywordsRemoved());
      }
    }
    return marked;
  }

  private CompletionStage<Void> updateKeywords(
      CompletionStage<Void> before,
      Map.Entry<Long, UidSet> some,
      StoreMode mode,
      Set<String> keywords) {
    return before
        .thenCompose(
            done ->
                mailboxes()
                    .store(
                        id(some.getKey()),
                        some.getValue(),
                        mode,
                        EmailPatch.flags(keywords),
                        Optional.empty()))
        .thenAccept(stored -> {});
  }

  /** Removes mails from wherever they are. */
  CompletionStage<Void> destroy(Collection<Email> mails) {
    CompletionStage<Void> destroyed = done();
    for (Map.Entry<Long, UidSet> some : byMailbox(mails).entrySet()) {
      destroyed = destroyed.thenCompose(before -> remove(some.getKey(), some.getValue()));
    }
    return destroyed;
  }

  private CompletionStage<Void> remove(long mailbox, UidSet uids) {
    return mailboxes().expunge(id(mailbox), new Expunge.Exactly(uids)).thenAccept(gone -> {});
  }

  /**
   * Has mails that are in the same mailboxes be in these.
   *
   * @param wanted at least one
   */
  CompletionStage<Void> setMailboxes(Collection<Email> mails, Set<Long> wanted) {
    Map<Long, UidSet> places = byMailbox(mails);
    Set<Long> left = new TreeSet<>(places.keySet());
    left.removeAll(wanted);
    Set<Long> added = new TreeSet<>(wanted);
    added.removeAll(places.keySet());
    // One that is left and one that is added are a move, which no crash leaves half done.
    Iterator<Long> leaving = left.iterator();
    Iterator<Long> adding = added.iterator();
    long source = leaving.hasNext() ? leaving.next() : places.keySet().iterator().next();
    CompletionStage<Void> filed = done();
    Optional<Long> moved =
        !left.isEmpty() && adding.hasNext() ? Optional.of(adding.next()) : Optional.empty();
    while (adding.hasNext()) {
      long target = adding.next();
      filed = filed.thenCompose(before -> copy(mails, source, places.get(source), target));
    }
    if (moved.isPresent()) {
      filed =
          filed.thenCompose(
              before ->
                  mailboxes()
                      .move(id(source), places.get(source), id(moved.get()), ContentId.random())
                      .thenAccept(there -> {}));
    } else if (!left.isEmpty()) {
      filed = filed.thenCompose(before -> remove(source, places.get(source)));
    }
    while (leaving.hasNext()) {
      long mailbox = leaving.next();
      filed = filed.thenCompose(before -> remove(mailbox, places.get(mailbox)));
    }
    return filed;
  }

  private CompletionStage<Void> copy(
      Collection<Email> mails, long source, UidSet uids, long target) {
    long octets = mails.stream().mapToLong(Email::size).sum();
    return checkQuota(octets)
        .thenCompose(room -> mailboxes().copy(id(source), uids, id(target), ContentId.random()))
        .thenAccept(there -> {});
  }

  /** What is added must be within the account's quota. */
  CompletionStage<Void> checkQuota(long octets) {
    return context
        .ports()
        .directory()
        .hasRoom(context.account(), octets)
        .thenAccept(
            hasRoom -> {
              if (!hasRoom) {
                throw new Refusal(Refusal.Code.OVERQUOTA, "account quota exceeded");
              }
            });
  }
}
