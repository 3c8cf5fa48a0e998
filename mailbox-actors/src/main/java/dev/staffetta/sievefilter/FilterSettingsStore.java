package dev.staffetta.sievefilter;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.SenderLists;
import dev.staffetta.model.SieveScript;
import dev.staffetta.model.SieveScripts;
import dev.staffetta.model.VacationSettings;
import dev.staffetta.ports.SenderListStore;
import dev.staffetta.ports.SieveScriptStore;
import dev.staffetta.ports.VacationSettingsStore;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.accountdata.AccountDataStore.Change;
import dev.staffetta.sieve.CompiledSieveScript;
import dev.staffetta.sieve.InvalidScriptException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores each account's Sieve scripts, vacation settings and sender lists. The account's domain
 * records whether any of them is active ({@link FilteredAccountRegistry}).
 */
public final class FilterSettingsStore {
  private static final Logger log = LoggerFactory.getLogger(FilterSettingsStore.class);

  private final AccountDataStore accountData;
  private final FilteredAccountRegistry known;
  private final BooleanSupplier isUpgraded;
  private final BooleanSupplier hasNewExtensions;

  /** Where it is known which accounts have rules, so that nobody asks for those of others. */
  public interface FilteredAccountRegistry {
    /**
     * An account is about to have rules. Done when no node takes it for one without.
     *
     * @param time which time it is; higher than all before
     */
    CompletionStage<Void> begin(AccountId account, long time);

    /** It has none any more, unless another time began. */
    CompletionStage<Void> end(AccountId account, long time);
  }

  /**
   * @param isUpgraded whether all nodes run this release; the previous one drops sender lists when
   *     it rewrites the settings
   */
  public FilterSettingsStore(
      AccountDataStore accountData, FilteredAccountRegistry known, BooleanSupplier isUpgraded) {
    this(accountData, known, isUpgraded, isUpgraded);
  }

  /**
   * @param hasNewExtensions whether all nodes can run a script with {@link
   *     CompiledSieveScript#newExtensions}
   */
  public FilterSettingsStore(
      AccountDataStore accountData,
      FilteredAccountRegistry known,
      BooleanSupplier isUpgraded,
      BooleanSupplier hasNewExtensions) {
    this.hasNewExtensions = hasNewExtensions;
    this.isUpgraded = isUpgraded;
    this.accountData = accountData;
    this.known = known;
  }

  CompletionStage<AccountFilterSettings> of(AccountId account) {
    return accountData.read(account, AccountFilterSettings.CODEC);
  }

  /** Tells the domain of an account that is listed again whether the account has filters. */
  public CompletionStage<Void> announce(AccountId account) {
    return of(account)
        .thenCompose(
            rules ->
                rules.isActive()
                    ? known.begin(account, rules.time())
                    : CompletableFuture.completedStage(null));
  }

  /** The scripts among them. */
  public SieveScriptStore scripts() {
    return new SieveScriptStore() {
      @Override
      public CompletionStage<SieveScripts> all(AccountId account) {
        return of(account).thenApply(AccountFilterSettings::scripts);
      }

      @Override
      public CompletionStage<SieveScripts> change(
          AccountId account, UnaryOperator<SieveScripts> change) {
        return FilterSettingsStore.this
            .change(
                account,
                rules -> {
                  SieveScripts after = change.apply(rules.scripts());
                  after.changedSince(rules.scripts()).forEach(FilterSettingsStore.this::read);
                  return rules.with(after);
                })
            .thenApply(AccountFilterSettings::scripts);
      }
    };
  }

  private void read(SieveScript script) {
    try {
      List<String> extensions = CompiledSieveScript.compile(script.text()).newExtensions();
      if (!extensions.isEmpty() && !hasNewExtensions.getAsBoolean()) {
        throw new Refusal(
            Refusal.Code.UNAVAILABLE,
            "a script cannot require "
                + String.join(", ", extensions)
                + " until all nodes are upgraded");
      }
    } catch (InvalidScriptException e) {
      throw new Refusal(Refusal.Code.CANNOT, e.messageWithPosition());
    }
  }

  /** What is answered for who is away. */
  public VacationSettingsStore vacationSettings() {
    return new VacationSettingsStore() {
      @Override
      public CompletionStage<VacationSettings> settings(AccountId account) {
        return of(account).thenApply(AccountFilterSettings::absence);
      }

      @Override
      public CompletionStage<VacationSettings> change(
          AccountId account, UnaryOperator<VacationSettings> change) {
        return FilterSettingsStore.this
            .change(account, rules -> rules.with(change.apply(rules.absence())))
            .thenApply(AccountFilterSettings::absence);
      }
    };
  }

  /** The allow and block lists. */
  public SenderListStore senderLists() {
    return new SenderListStore() {
      @Override
      public CompletionStage<SenderLists> lists(AccountId account) {
        return of(account).thenApply(AccountFilterSettings::senders);
      }

      @Override
      public CompletionStage<SenderLists> change(
          AccountId account, UnaryOperator<SenderLists> change) {
        if (!isUpgraded.getAsBoolean()) {
          return CompletableFuture.failedStage(
              new Refusal(
                  Refusal.Code.UNAVAILABLE,
                  "sender lists cannot be changed until all nodes are upgraded"));
        }
        return FilterSettingsStore.this
            .change(account, rules -> rules.with(change.apply(rules.senders())))
            .thenApply(AccountFilterSettings::senders);
      }
    };
  }

  private CompletionStage<AccountFilterSettings> change(
      AccountId account, UnaryOperator<AccountFilterSettings> change) {
    return change(account, change, OptionalLong.empty());
  }

  /**
   * What a change came to.
   *
   * @param isWritten whether it was; if not, it has to be known first that there are rules
   */
  private record UpdateResult(
      AccountFilterSettings before, AccountFilterSettings after, boolean isWritten) {}

  /**
   * @param begun which time was announced, if any was
   */
  private CompletionStage<AccountFilterSettings> change(
      AccountId account, UnaryOperator<AccountFilterSettings> change, OptionalLong begun) {
    return accountData
        .change(
            account,
            AccountFilterSettings.CODEC,
            before -> {
              AccountFilterSettings after = change.apply(before);
              boolean isBeginning = after.isActive() && !before.isActive();
              if (isBeginning && begun.orElse(0) <= before.time()) {
                return Change.none(new UpdateResult(before, after, false));
              }
              AccountFilterSettings kept = isBeginning ? after.at(begun.getAsLong()) : after;
              return new Change<>(
                  kept.equals(before) ? Optional.empty() : Optional.of(kept),
                  Optional.empty(),
                  new UpdateResult(before, kept, true));
            })
        .thenCompose(
            step -> {
              if (!step.isWritten()) {
                long time = step.before().time() + 1;
                return known
                    .begin(account, time)
                    .thenCompose(done -> change(account, change, OptionalLong.of(time)));
              }
              return step.before().isActive() && !step.after().isActive()
                  ? end(account, step.after())
                  : CompletableFuture.completedStage(step.after());
            });
  }

  /** Whether that gets known or not: it costs a question a mail at most. */
  private CompletionStage<AccountFilterSettings> end(
      AccountId account, AccountFilterSettings rules) {
    return known
        .end(account, rules.time())
        .handle(
            (done, failure) -> {
              if (failure != null) {
                log.info("{}: its domain still lists it as having filters", account, failure);
              }
              return rules;
            });
  }
}
