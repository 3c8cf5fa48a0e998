package dev.staffetta.inbound;

import dev.staffetta.inbound.correspondents.ContactLookupKeys;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the recipients of a message whose contacts include its sender, thread or forwarder.
 *
 * @param accounts here that an address leads to
 * @param contacts whether an account's owner knows anything of a message
 */
public record KnownSenderLookup(
    Function<MailAddress, CompletionStage<Set<AccountId>>> accounts,
    BiFunction<AccountId, ContactLookupKeys, CompletionStage<Boolean>> contacts) {
  /** Nobody knows anybody. */
  static final KnownSenderLookup NONE =
      new KnownSenderLookup(
          address -> CompletableFuture.completedStage(Set.of()),
          (account, mail) -> CompletableFuture.completedStage(false));

  private static final Logger log = LoggerFactory.getLogger(KnownSenderLookup.class);

  /** Accounts that are asked for one message, whoever its recipients lead to. */
  static final int MAX_ACCOUNTS_QUERIED = 100;

  /** The recipients who know anything of a message. Comes in bounded time, and never fails. */
  CompletionStage<Set<MailAddress>> recipientsWhoKnow(
      List<MailAddress> recipients, ContactLookupKeys mail) {
    if (mail.isEmpty()) {
      return CompletableFuture.completedStage(Set.of());
    }
    AtomicInteger asked = new AtomicInteger();
    List<CompletableFuture<Optional<MailAddress>>> all = new ArrayList<>();
    for (MailAddress recipient :
        recipients.subList(0, Math.min(MAX_ACCOUNTS_QUERIED, recipients.size()))) {
      all.add(
          accounts
              .apply(recipient)
              .thenCompose(found -> knowsAny(found, mail, asked))
              .exceptionally(
                  failure -> {
                    log.info("{}: cannot look up known senders: {}", recipient, failure.toString());
                    return false;
                  })
              .thenApply(knows -> knows ? Optional.of(recipient) : Optional.<MailAddress>empty())
              .toCompletableFuture());
    }
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            done ->
                all.stream()
                    .flatMap(one -> one.join().stream())
                    .collect(Collectors.toUnmodifiableSet()));
  }

  private CompletionStage<Boolean> knowsAny(
      Set<AccountId> found, ContactLookupKeys mail, AtomicInteger asked) {
    CompletionStage<Boolean> any = CompletableFuture.completedStage(false);
    for (AccountId account : found) {
      if (asked.incrementAndGet() > MAX_ACCOUNTS_QUERIED) {
        break;
      }
      any = any.thenCombine(contacts.apply(account, mail), Boolean::logicalOr);
    }
    return any;
  }
}
