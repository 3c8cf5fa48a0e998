package dev.staffetta.undelete;

import dev.staffetta.async.Stages;
import dev.staffetta.domain.ShardedDirectory;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Aliases;
import dev.staffetta.ports.DirectoryListing;
import dev.staffetta.store.deleted.proto.UndeleteProto.RemovedAccount;
import dev.staffetta.store.deleted.proto.UndeleteProto.RemovedAccount.Forwarder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Saves and restores the forwards that lead to a removed account from its own domain. */
record RemovedForwarders(ShardedDirectory directory) {

  static String describe(Forwarder saved) {
    return "the forward from " + saved.getAddress();
  }

  CompletionStage<Void> save(
      AccountId account, Predicate<MailAddress> isOwn, RemovedAccount.Builder record) {
    return Stages.repeat(
        DirectoryListing.Query.ALL.withDomain(account.domain()),
        query ->
            directory
                .listing()
                .forwards(query)
                .thenCompose(
                    page ->
                        Stages.each(
                                page.items().stream()
                                    .filter(forward -> !forward.account().equals(account))
                                    .filter(forward -> forward.targets().stream().anyMatch(isOwn))
                                    .toList(),
                                forward -> save(forward, isOwn, record))
                            .thenApply(done -> page.next().map(query::withAfter))));
  }

  /**
   * Refused if the forwarding account has changed meanwhile: a leaver who has returned, or a user
   * who has chosen other targets, must not lose their mail to the restored account. Idempotent.
   */
  CompletionStage<Void> restore(Forwarder saved, AccountId restored) {
    AccountId before = new AccountId(saved.getAddress(), saved.getKey());
    return directory
        .withCurrentAddress(before)
        .thenCompose(renamed -> directory.findAccount(renamed.mailAddress()))
        .thenApply(
            found ->
                found
                    .filter(now -> now.equals(before) && now.domain().equals(restored.domain()))
                    .orElseThrow(
                        () -> new Refusal(Refusal.Code.NONEXISTENT, "that account is gone")))
        .thenCompose(
            account ->
                directory
                    .listing()
                    .forwardOf(account)
                    .thenCombine(
                        isSuspended(account),
                        (now, isSuspended) -> merge(saved, account, now, isSuspended)))
        .thenCompose(forward -> forward.map(directory::forward).orElseGet(Stages::done));
  }

  private CompletionStage<?> save(
      Aliases.Forward forward, Predicate<MailAddress> isOwn, RemovedAccount.Builder record) {
    if (!RemovedRouting.admitsMore(record)) {
      return Stages.done();
    }
    return isSuspended(forward.account())
        .thenApply(
            isSuspended ->
                record.addForwarders(
                    Forwarder.newBuilder()
                        .setAddress(forward.account().address())
                        .setKey(forward.account().key())
                        .addAllTargets(
                            forward.targets().stream()
                                .filter(isOwn)
                                .map(RemovedRouting::text)
                                .toList())
                        .addAllMembers(AliasRestorer.fingerprints(forward.targets()))
                        .setKeepsCopy(forward.keepsCopy())
                        .setSuspended(isSuspended)));
  }

  /** Empty if the forward is in place. */
  private static Optional<Aliases.Forward> merge(
      Forwarder saved, AccountId account, Optional<Aliases.Forward> now, boolean isSuspended) {
    List<MailAddress> own = saved.getTargetsList().stream().map(RemovedRouting::address).toList();
    List<MailAddress> present = now.map(Aliases.Forward::targets).orElse(List.of());
    if (!Collections.disjoint(own, present)) {
      return Optional.empty();
    }
    if (isSuspended != saved.getSuspended()) {
      throw new Refusal(
          Refusal.Code.CANNOT,
          "that account has been " + (isSuspended ? "suspended" : "resumed") + " since");
    }
    if (!Set.copyOf(saved.getMembersList())
        .equals(
            Set.copyOf(
                AliasRestorer.fingerprints(
                    Stream.concat(present.stream(), own.stream()).toList())))) {
      throw new Refusal(Refusal.Code.CANNOT, "it has other targets now");
    }
    return Optional.of(
        new Aliases.Forward(
            account,
            Stream.concat(present.stream(), own.stream()).toList(),
            now.map(Aliases.Forward::keepsCopy).orElse(saved.getKeepsCopy())));
  }

  private CompletionStage<Boolean> isSuspended(AccountId account) {
    return directory.identities().suspensions().of(account).thenApply(Optional::isPresent);
  }
}
