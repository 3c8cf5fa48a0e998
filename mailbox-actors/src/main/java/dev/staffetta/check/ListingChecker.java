package dev.staffetta.check;

import com.google.common.collect.Streams;
import dev.staffetta.account.Account;
import dev.staffetta.domain.account.StoredAddress;
import dev.staffetta.domain.entity.DirectoryKeys;
import dev.staffetta.domain.entity.DomainCommand;
import dev.staffetta.domain.entity.DomainRequests;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.DirectoryListing;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import dev.staffetta.store.keys.DueIndex;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Checks that a domain lists exactly the accounts that exist, at their current addresses; see
 * {@link TwoStepChange}. Stored keys raise the suspicion, and the entities confirm it.
 */
record ListingChecker(CheckRun run, CrossPartitionChecks crossChecks) {

  static byte[] listingKey(AccountId account) {
    return DirectoryKeys.key(
        DirectoryKeys.Kind.ACCOUNT, DirectoryListing.Query.ALL, account.address());
  }

  /** The account key in the value of {@link #listingKey}; empty if the address is not listed. */
  static String listedKey(AccountId account, Optional<byte[]> listing) {
    return listing
        .map(key -> new AccountId(account.address(), new String(key, StandardCharsets.UTF_8)).key())
        .orElse("");
  }

  /** The account's side. */
  void checkAccount(PartitionView view, StoredAddress address, boolean isActive) {
    AccountId id = address.account();
    if (address.renamingTo().isPresent()) {
      checkRename(view, address);
      return;
    }
    crossChecks.lookUp(
        id.domain(),
        List.of(listingKey(id)),
        values -> {
          boolean isListed = listedKey(id, values.get(0)).equals(id.key());
          if (isActive && !isListed) {
            crossChecks.suspect(
                new Problem(
                    "unlisted-account",
                    id.address(),
                    "the account exists, but its domain does not list it",
                    "list it again, without its forwarding and suspension",
                    () -> list(id)),
                () -> !isListed(id) && existsAt(id) && address(id).renamingTo().isEmpty());
          } else if (!isActive && isListed) {
            suspectListing(id);
          }
        });
  }

  /** The domain's side. An account that has records checks for itself whether it is active. */
  void checkListed(AccountId listed) {
    crossChecks.lookUp(
        listed.key(),
        List.of(StoreKeys.highest(Account.persistenceId(listed)), StoredAddress.key(listed)),
        values -> {
          if (values.get(0).isEmpty() || isElsewhere(listed, values.get(1))) {
            suspectListing(listed);
          }
        });
  }

  boolean isListed(AccountId account) {
    return run.await(domains().entryOf(account)).isPresent();
  }

  /** A timer completes an interrupted rename, so it is under way for as long as that exists. */
  private void checkRename(PartitionView view, StoredAddress address) {
    AccountId id = address.account();
    if (!hasRenameTimer(view, id)) {
      crossChecks.suspect(
          new Problem(
              "unfinished-rename",
              id.address(),
              "its rename to " + address.renamingTo().orElseThrow() + " has stopped halfway",
              "resume the rename",
              () -> {
                Instant due = run.node().store().clock().earliest().instant();
                run.write(
                    WriteBatch.builder()
                        .markFreesSpace()
                        .put(
                            StoreKeys.accountDataTimer(
                                due, id.key(), AccountDataTypes.ADDRESS.name()),
                            DueIndex.uniqueValue())
                        .build());
                return "the rename continues in the background";
              }),
          () ->
              run.onNewView(
                  now -> now.address(id).renamingTo().isPresent() && !hasRenameTimer(now, id)));
    }
  }

  private static boolean hasRenameTimer(PartitionView view, AccountId id) {
    List<String> subject = List.of(id.key(), AccountDataTypes.ADDRESS.name());
    try (KeyValueScan timers = view.scan(KeyFamily.ACCOUNT_DATA_DUE.range())) {
      return Streams.stream(timers)
          .anyMatch(timer -> DueIndex.ACCOUNT_DATA.texts(timer.key()).containsAll(subject));
    }
  }

  private void suspectListing(AccountId listed) {
    crossChecks.suspect(
        new Problem(
            "listed-without-account",
            listed.address(),
            "its domain lists the address, but no such account exists",
            "take the address off the list",
            () -> unlist(listed)),
        () -> isListed(listed) && !existsAt(listed));
  }

  /** An account whose records are damaged or lost is rebuilt by the check of its own partition. */
  private boolean existsAt(AccountId listed) {
    if (run.get(listed.key(), StoreKeys.highest(Account.persistenceId(listed))).isEmpty()) {
      return run.get(listed.key(), StoreKeys.used(listed.key())).isPresent();
    }
    return isActive(listed)
        && !isElsewhere(listed, run.get(listed.key(), StoredAddress.key(listed)));
  }

  private static boolean isElsewhere(AccountId listed, Optional<byte[]> addressRecord) {
    StoredAddress address = StoredAddress.of(listed, addressRecord);
    return address.renamingTo().isEmpty() && !address.account().address().equals(listed.address());
  }

  private String unlist(AccountId listed) {
    if (isActive(listed) && !isListed(address(listed).account())) {
      run.await(run.node().directory().registrar().list(listed));
      return "the account had lost its address instead, and has it again";
    }
    removeListing(listed);
    if (existsAt(listed)) {
      // The addition was repeated just now, and took the old listing for its own.
      return list(listed);
    }
    return "took it off the list";
  }

  private String list(AccountId account) {
    String key = account.key().equals(account.address()) ? "" : account.key();
    try {
      run.await(
          domains()
              .<Boolean>ask(
                  account.domain(),
                  replyTo -> new DomainCommand.AddAccount(account.localPart(), key, replyTo)));
    } catch (Refusal e) {
      throw e.code() == Refusal.Code.NONEXISTENT
          ? new Refusal(e.code(), e.getMessage() + "; add it, and repair again")
          : e;
    }
    if (!isListed(account)) {
      throw new Refusal(
          Refusal.Code.ALREADYEXISTS,
          "another account has the address; rename that one, and repair again");
    }
    if (!existsAt(account)) {
      // It was removed or renamed just now.
      removeListing(account);
      return Problem.GONE;
    }
    run.await(run.node().filters().announce(account));
    return "listed it; set its forwarding or suspension again if it had any";
  }

  private void removeListing(AccountId listed) {
    run.await(
        domains()
            .<Boolean>ask(
                listed.domain(),
                replyTo ->
                    new DomainCommand.RemoveAccount(listed.localPart(), listed.key(), replyTo)));
  }

  private boolean isActive(AccountId account) {
    return run.await(Refusal.unless(Refusal.Code.NONEXISTENT, run.node().folders().tree(account)))
        .isPresent();
  }

  private StoredAddress address(AccountId account) {
    return StoredAddress.of(account, run.get(account.key(), StoredAddress.key(account)));
  }

  private DomainRequests domains() {
    return new DomainRequests(run.node().shards());
  }
}
