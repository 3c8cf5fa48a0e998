package dev.staffetta.inbound.correspondents;

import dev.staffetta.inbound.correspondents.ContactsCommand.AddContacts;
import dev.staffetta.inbound.correspondents.ContactsCommand.ContainsAny;
import dev.staffetta.model.MailAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which messages were greylisted and which senders retried.
 *
 * <p>The entries are stored like an account's contacts, under {@value #BUCKETS} pseudo-accounts, so
 * that space is bounded however many senders there are. The oldest entries of the network that has
 * the most are evicted first.
 */
public final class Greylist {
  private static final Logger log = LoggerFactory.getLogger(Greylist.class);

  private static final int BUCKETS = 16;

  /** Some servers come back with a mail for each recipient. */
  private static final int MAX_RECIPIENTS = 3;

  /** A mail does not wait longer, and is taken. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final ContactTracker contacts;

  Greylist(ContactTracker contacts) {
    this.contacts = contacts;
  }

  /**
   * Whether a mail has not been here before, nor come back any other of its sender. From then on it
   * has been here, on all nodes. Comes soon, and never fails: where nobody can say, it has been.
   *
   * @param network of its client: large senders come back from another address
   */
  public CompletionStage<Boolean> isNew(
      String network, Optional<MailAddress> sender, List<MailAddress> recipients) {
    String owner = "deferred-" + Math.floorMod(network.hashCode(), BUCKETS);
    long who = ContactHash.of(network + " " + sender.map(MailAddress::domain).orElse(""));
    List<Long> mails =
        recipients.stream()
            .limit(MAX_RECIPIENTS)
            .map(to -> ContactHash.of(network, sender.map(Object::toString).orElse("") + " " + to))
            .toList();
    return contacts
        .<Boolean>ask(owner, replyTo -> new ContainsAny(List.of(who), mails, List.of(), replyTo))
        .thenCompose(
            isKnown ->
                contacts
                    .<Done>ask(
                        owner,
                        replyTo ->
                            isKnown
                                ? new AddContacts(List.of(who), List.of(), List.of(), replyTo)
                                : new AddContacts(List.of(), mails, List.of(), replyTo))
                    .thenApply(done -> !isKnown))
        .toCompletableFuture()
        .copy()
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionallyCompose(
            failure -> {
              log.info("{}: greylist lookup failed: {}", network, failure.toString());
              return CompletableFuture.completedStage(false);
            });
  }
}
