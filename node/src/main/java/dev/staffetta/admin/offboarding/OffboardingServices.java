package dev.staffetta.admin.offboarding;

import dev.staffetta.admin.access.AccessControl;
import dev.staffetta.model.AccountId;
import dev.staffetta.sharding.RollingUpgradeGate;
import dev.staffetta.store.table.Tables;
import dev.staffetta.system.AccountInspector;
import dev.staffetta.system.MailSystem;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.Materializer;

/** What the steps of an offboarding use. */
public record OffboardingServices(
    MailSystem mail,
    Tables tables,
    AccessControl access,
    AccountInspector inspector,
    RollingUpgradeGate upgrade,
    Materializer materializer,
    Clock clock) {

  /** The account with its current address, unless it is removed. */
  CompletionStage<Optional<AccountId>> findAccount(AccountId account) {
    return access.findExisting(account);
  }
}
