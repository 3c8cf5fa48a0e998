package dev.staffetta.admin.account;

import dev.staffetta.admin.access.AccessControl;
import dev.staffetta.async.Stages;
import dev.staffetta.imap.acl.OtherUsersNamespace;
import dev.staffetta.jmap.submission.IdentityRecipients;
import dev.staffetta.jmap.submission.ScheduledSubmissions;
import dev.staffetta.migrate.job.MigrationAdmin;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.SieveScript;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.DirectoryListing;
import dev.staffetta.ports.Sharing;
import dev.staffetta.ports.accountdata.AccountDataCodec;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.accountdata.AccountDataStore.Change;
import dev.staffetta.ports.accountdata.AccountDataType;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import dev.staffetta.sieve.OutboundActions;
import dev.staffetta.sievefilter.AccountFilterSettings;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Ends or lists whatever an intruder could have left to get or send an account's mail. It runs the
 * {@link AccountDataType.Secure} policy of every type of account data, and lists the forwards and
 * the migration, which the domain keeps.
 */
public record AccountInspector(
    Directory directory, Sharing sharing, AccountDataStore accountData, AccessControl access) {

  private static final OutboundActions SIEVE = new OutboundActions(OtherUsersNamespace.PREFIX);

  /**
   * Something for an administrator to check with the user; the detail may be an intruder's text.
   */
  public record AccountFinding(String kind, String detail) {}

  CompletionStage<List<AccountFinding>> inspect(AccountId account, MigrationAdmin migrations) {
    return Stages.flatMap(
        List.of(
            forwards(account),
            migrations.describe(account).thenApply(found -> findings("migration", found.stream())),
            Stages.flatMap(AccountDataTypes.all(), type -> runPolicy(type, account))),
        found -> found);
  }

  private CompletionStage<List<AccountFinding>> runPolicy(AccountDataType type, AccountId account) {
    return switch (type.secure()) {
      case END -> end(type, account);
      case LIST -> list(type, account);
      case HARMLESS -> CompletableFuture.completedStage(List.of());
    };
  }

  private CompletionStage<List<AccountFinding>> end(AccountDataType type, AccountId account) {
    if (type.equals(AccountDataTypes.SUBMISSIONS)) {
      return ScheduledSubmissions.cancelAll(accountData, account)
          .thenApply(all -> findings("scheduled", all.stream().map(AccountInspector::describe)));
    }
    List<AccountFinding> ended = findings(type.name(), Stream.of("removed " + type.description()));
    return accountData.change(
        account,
        AccountDataCodec.bytes(type),
        stored -> stored.isEmpty() ? Change.none(List.of()) : Change.to(Optional.empty(), ended));
  }

  private CompletionStage<List<AccountFinding>> list(AccountDataType type, AccountId account) {
    if (type.equals(AccountDataTypes.FILTERS)) {
      return accountData
          .read(account, AccountFilterSettings.CODEC)
          .thenApply(AccountInspector::filters);
    }
    if (type.equals(AccountDataTypes.IDENTITIES)) {
      return new IdentityRecipients(accountData)
          .list(account)
          .thenApply(all -> findings("identity", all.stream().map(AccountInspector::describe)));
    }
    if (type.equals(AccountDataTypes.SHARING)) {
      return sharing
          .grantsBy(account)
          .thenApply(all -> all.stream().map(grant -> "shared with " + grant.user().address()))
          .thenApply(details -> findings("sharing", details));
    }
    if (type.equals(AccountDataTypes.ADMINISTRATOR)) {
      return access
          .administeredBy(account)
          .thenApply(
              all ->
                  all.stream().map(domain -> "of " + domain + "; check the audit log for changes"))
          .thenApply(details -> findings("administrator", details));
    }
    return isStored(type, account)
        .thenApply(
            isStored ->
                isStored ? findings(type.name(), Stream.of(type.description())) : List.of());
  }

  private CompletionStage<Boolean> isStored(AccountDataType type, AccountId account) {
    return type.hasRows()
        ? accountData
            .rows(account, AccountDataCodec.bytes(type), "")
            .thenApply(rows -> !rows.isEmpty())
        : accountData.read(account, AccountDataCodec.bytes(type)).thenApply(Optional::isPresent);
  }

  private CompletionStage<List<AccountFinding>> forwards(AccountId account) {
    return directory
        .listing()
        .forwards(
            DirectoryListing.Query.ALL.withDomain(account.domain()).withPrefix(account.address()))
        .thenApply(
            page ->
                page.items().stream()
                    .filter(forward -> forward.account().address().equals(account.address()))
                    .flatMap(forward -> forward.targets().stream())
                    .map(target -> "to " + target))
        .thenApply(details -> findings("forward", details));
  }

  private static List<AccountFinding> filters(AccountFilterSettings settings) {
    Stream<AccountFinding> scripts =
        settings.scripts().all().stream()
            .flatMap(AccountInspector::actions)
            .map(action -> new AccountFinding("sieve", action));
    Stream<AccountFinding> vacation =
        Stream.of(new AccountFinding("vacation", "the auto-reply is on"))
            .filter(any -> settings.absence().isEnabled());
    return Stream.concat(scripts, vacation).toList();
  }

  /** Inactive scripts are listed too, since the active one can include them (RFC 6609). */
  private static Stream<String> actions(SieveScript script) {
    return SIEVE.of(script.text()).stream()
        .map(
            action ->
                "%s script '%s': %s"
                    .formatted(script.isActive() ? "active" : "inactive", script.name(), action));
  }

  private static String describe(IdentityRecipients.Recipient recipient) {
    return "%s has %s %s".formatted(recipient.identity(), recipient.field(), recipient.address());
  }

  private static String describe(ScheduledSubmissions.Cancelled message) {
    return "cancelled a message to %s, which was due at %s"
        .formatted(String.join(", ", message.recipients()), message.sendAt());
  }

  private static List<AccountFinding> findings(String kind, Stream<String> details) {
    return details.map(detail -> new AccountFinding(kind, detail)).toList();
  }
}
