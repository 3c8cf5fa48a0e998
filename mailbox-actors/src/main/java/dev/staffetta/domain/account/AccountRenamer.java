package dev.staffetta.domain.account;

import dev.staffetta.account.AccountAddressValidator;
import dev.staffetta.account.auth.SessionRevoker;
import dev.staffetta.domain.alias.AliasGrants;
import dev.staffetta.domain.alias.AliasIndex;
import dev.staffetta.domain.alias.AliasIndexMigration;
import dev.staffetta.domain.alias.DefaultPostmaster;
import dev.staffetta.domain.entity.AccountEntry;
import dev.staffetta.domain.entity.AccountForward;
import dev.staffetta.domain.entity.DomainCommand;
import dev.staffetta.domain.entity.DomainRequests;
import dev.staffetta.domain.entity.IdentityDecisions;
import dev.staffetta.domain.recipient.AccountLookupCache;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.LogoutReason;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.AccountRenames;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@link AccountRenames} over the account's {@link AddressNote} and the domain entities.
 *
 * <ol>
 *   <li>The note records the intent, which excludes other renames of the account, and is due soon.
 *   <li>The new domain lists the account. Only this step can be refused, which drops the intent.
 *   <li>The old domain replaces the account with an alias; within one domain, in the same write.
 *   <li>Aliases and forwards that led to the old address are pointed at the new one.
 *   <li>Sessions end, and the note records the new address.
 * </ol>
 *
 * <p>At every point both addresses lead to the same key, or the new one to nobody yet. Every step
 * may be repeated, also concurrently: when the note falls due, the leader of the account's
 * partition runs them again, so a rename is completed whichever node dies. Thread-safe.
 */
public final class AccountRenamer implements AccountRenames {

  private static final Logger log = LoggerFactory.getLogger(AccountRenamer.class);

  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  /** Longer than an undisturbed rename takes. */
  private static final Duration RESUME_AFTER = AccountLookupCache.LEASE.multipliedBy(4);

  private final DomainRequests domains;
  private final AccountAddresses addresses;
  private final AliasIndex index;
  private final AliasGrants grants;
  private final DefaultPostmaster postmaster;
  private final AliasIndexMigration migration;
  private final SessionRevoker sessions;
  private final Clock clock;

  public AccountRenamer(
      DomainRequests domains,
      AccountAddresses addresses,
      AliasIndex index,
      AliasGrants grants,
      DefaultPostmaster postmaster,
      AliasIndexMigration migration,
      SessionRevoker sessions,
      Clock clock) {
    this.domains = domains;
    this.addresses = addresses;
    this.index = index;
    this.grants = grants;
    this.postmaster = postmaster;
    this.migration = migration;
    this.sessions = sessions;
    this.clock = clock;
  }

  /** Has this node complete the interrupted renames of the partitions that it leads. */
  public void start() {
    addresses.onRenameDue(this::completePending);
  }

  @Override
  public CompletionStage<AccountId> rename(AccountId account, MailAddress to) {
    return DONE.thenApply(
            start ->
                account.withAddress(
                    AccountAddressValidator.localPart(to.localPart())
                        + "@"
                        + AccountAddressValidator.domain(to.domain())))
        .thenCompose(
            renamed ->
                migration
                    .complete()
                    .thenCompose(
                        isUpgraded -> {
                          if (!isUpgraded) {
                            throw new Refusal(
                                Refusal.Code.UNAVAILABLE,
                                "renaming has to wait until all nodes of the cluster are upgraded");
                          }
                          return completePending(account);
                        })
                    .thenCompose(settled -> index.beforeCreation(renamed))
                    .thenCompose(cleared -> begin(renamed))
                    .thenCompose(note -> run(account, note))
                    .thenApply(done -> renamed));
  }

  /** The account with its address, once no rename of it is in progress. */
  public CompletionStage<AccountId> settled(AccountId account) {
    return completePending(account)
        .thenCompose(done -> addresses.note(account))
        .thenApply(note -> account.withAddress(note.address()));
  }

  /** Completes an account's interrupted rename, or drops it if it is refused. */
  private CompletionStage<Void> completePending(AccountId account) {
    return addresses
        .note(account)
        .thenCompose(note -> run(account, note))
        .exceptionallyCompose(
            failure -> isTemporary(failure) ? CompletableFuture.failedStage(failure) : DONE);
  }

  private CompletionStage<AddressNote> begin(AccountId renamed) {
    Optional<AddressNote.PendingRename> rename =
        Optional.of(new AddressNote.PendingRename(renamed.address(), ContentId.random()));
    return addresses.changeNote(
        renamed,
        note -> {
          if (note.pending().isPresent() && !note.pending().get().to().equals(renamed.address())) {
            throw new Refusal(
                Refusal.Code.UNAVAILABLE,
                note.address() + " is being renamed, try again in a moment");
          }
          return note.pending().isPresent() || note.address().equals(renamed.address())
              ? note
              : new AddressNote(note.address(), rename);
        },
        Optional.of(clock.instant().plus(RESUME_AFTER)));
  }

  private CompletionStage<Void> run(AccountId account, AddressNote note) {
    if (note.pending().isEmpty()) {
      return DONE;
    }
    Move move =
        new Move(
            account.withAddress(note.address()),
            account.withAddress(note.pending().get().to()),
            note);
    return index
        .addBound(move.from().domain(), move.to().mailAddress())
        .thenCompose(indexed -> grants.grant(move.from().mailAddress(), move.to().mailAddress()))
        .thenCompose(granted -> postmaster.beforeLeaving(move.from(), false))
        .thenCompose(noted -> relist(move))
        .exceptionallyCompose(
            failure ->
                isTemporary(failure)
                    ? CompletableFuture.failedStage(failure)
                    : settle(move, move.from())
                        .thenCompose(dropped -> CompletableFuture.failedStage(failure)))
        .thenCompose(isPending -> isPending ? finish(move) : requireDone(move));
  }

  /** One rename, and the note that records it. */
  private record Move(AccountId from, AccountId to, AddressNote note) {
    ContentId operation(String... step) {
      return note.pending().orElseThrow().operation().derived(step);
    }
  }

  /** Steps 2 and 3; false if somebody else has ended this rename meanwhile. */
  private CompletionStage<Boolean> relist(Move move) {
    // The note is read second: while it is pending, the entry is not that of a later rename back.
    return domains
        .entryOf(move.from())
        .thenCompose(
            entry ->
                addresses
                    .note(move.from())
                    .thenCompose(
                        note -> {
                          if (!note.equals(move.note())) {
                            return CompletableFuture.completedStage(false);
                          }
                          return entry.isPresent()
                              ? transfer(move, entry.get())
                              : domains
                                  .entryOf(move.to())
                                  .thenApply(
                                      moved -> {
                                        if (moved.isEmpty()) {
                                          throw IdentityDecisions.noAccount(move.from().address());
                                        }
                                        return true;
                                      });
                        }));
  }

  private CompletionStage<Boolean> transfer(Move move, AccountEntry entry) {
    MailAddress from = move.from().mailAddress();
    MailAddress to = move.to().mailAddress();
    CompletionStage<Boolean> received =
        index
            .add(to.domain(), entry.forward().map(AccountForward::targets).orElse(List.of()), false)
            .thenCompose(
                indexed ->
                    domains.<Boolean>ask(
                        to.domain(),
                        replyTo ->
                            new DomainCommand.ReceiveAccount(
                                move.operation("receive", entry.toString()),
                                from,
                                to.localPart(),
                                entry,
                                replyTo)));
    if (from.domain().equals(to.domain())) {
      return received.thenApply(changed -> true);
    }
    // No node may follow the new alias while it still has the old meaning of its target.
    return received
        .thenCompose(changed -> AccountLookupCache.awaitLeaseExpiry())
        .thenCompose(
            expired ->
                domains.<Boolean>ask(
                    from.domain(),
                    replyTo ->
                        new DomainCommand.ReleaseAccount(
                            move.operation("release"), from.localPart(), entry, to, replyTo)))
        .thenCompose(
            isReleased -> isReleased ? CompletableFuture.completedStage(true) : relist(move));
  }

  /** Steps 4 and 5. Sessions end once no node lets them in under the old address again. */
  private CompletionStage<Void> finish(Move move) {
    return AccountLookupCache.awaitLeaseExpiry()
        .thenCompose(expired -> addresses.note(move.from()))
        .thenCompose(
            note ->
                !note.equals(move.note())
                    ? DONE
                    : index
                        .retarget(move.from(), move.to())
                        .thenRun(() -> sessions.revoke(move.to(), LogoutReason.RENAMED))
                        .thenCompose(revoked -> settle(move, move.to()))
                        .thenRun(
                            () -> log.info("Renamed account {} to {}", move.from(), move.to())));
  }

  private CompletionStage<Void> requireDone(Move move) {
    return addresses
        .note(move.from())
        .thenAccept(
            note -> {
              if (!note.address().equals(move.to().address())) {
                throw new Refusal(
                    Refusal.Code.UNAVAILABLE,
                    move.from() + " was changed at the same time, try again");
              }
            });
  }

  private CompletionStage<AddressNote> settle(Move move, AccountId result) {
    return addresses.changeNote(
        result,
        note -> note.equals(move.note()) ? AddressNote.settled(result.address()) : note,
        Optional.empty());
  }

  private static boolean isTemporary(Throwable failure) {
    return Refusal.of(failure).code() == Refusal.Code.UNAVAILABLE;
  }
}
