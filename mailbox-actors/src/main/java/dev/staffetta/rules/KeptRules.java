package dev.staffetta.rules;

import dev.staffetta.ports.Absence;
import dev.staffetta.ports.AbsenceNotice;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.Notes;
import dev.staffetta.ports.Refusal;
import dev.staffetta.ports.Scripts;
import dev.staffetta.ports.SieveScript;
import dev.staffetta.ports.SieveScripts;
import dev.staffetta.sieve.Script;
import dev.staffetta.sieve.ScriptError;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores each account's Sieve scripts and vacation settings in an account note. The account's
 * domain records whether any of them is active ({@link Known}).
 */
public final class KeptRules {
  private static final Logger log = LoggerFactory.getLogger(KeptRules.class);

  private final Notes notes;
  private final Known known;

  /** Where it is known which accounts have rules, so that nobody asks for those of others. */
  public interface Known {
    /**
     * An account is about to have rules. Done when no node takes it for one without.
     *
     * @param time which time it is; higher than all before
     */
    CompletionStage<Void> begin(AccountId account, long time);

    /** It has none any more, unless another time began. */
    CompletionStage<Void> end(AccountId account, long time);
  }

  public KeptRules(Notes notes, Known known) {
    this.notes = notes;
    this.known = known;
  }

  CompletionStage<AccountRules> of(AccountId account) {
    return notes.read(account, AccountRules.NOTE).thenApply(AccountRules::of);
  }

  /** The scripts among them. */
  public Scripts scripts() {
    return new Scripts() {
      @Override
      public CompletionStage<SieveScripts> all(AccountId account) {
        return of(account).thenApply(AccountRules::scripts);
      }

      @Override
      public CompletionStage<SieveScripts> change(
          AccountId account, UnaryOperator<SieveScripts> change) {
        return KeptRules.this
            .change(
                account,
                rules -> {
                  SieveScripts after = change.apply(rules.scripts());
                  after.newIn(rules.scripts()).forEach(KeptRules::read);
                  return rules.with(after);
                })
            .thenApply(AccountRules::scripts);
      }
    };
  }

  private static void read(SieveScript script) {
    try {
      Script.read(script.text());
    } catch (ScriptError e) {
      throw new Refusal(Refusal.Code.CANNOT, e.inPlace());
    }
  }

  /** What is answered for who is away. */
  public Absence absence() {
    return new Absence() {
      @Override
      public CompletionStage<AbsenceNotice> notice(AccountId account) {
        return of(account).thenApply(AccountRules::absence);
      }

      @Override
      public CompletionStage<AbsenceNotice> change(
          AccountId account, UnaryOperator<AbsenceNotice> change) {
        return KeptRules.this
            .change(account, rules -> rules.with(change.apply(rules.absence())))
            .thenApply(AccountRules::absence);
      }
    };
  }

  private CompletionStage<AccountRules> change(
      AccountId account, UnaryOperator<AccountRules> change) {
    return change(account, change, OptionalLong.empty());
  }

  /**
   * What a change came to.
   *
   * @param isWritten whether it was; if not, it has to be known first that there are rules
   */
  private record Step(AccountRules before, AccountRules after, boolean isWritten) {}

  /**
   * @param begun which time was announced, if any was
   */
  private CompletionStage<AccountRules> change(
      AccountId account, UnaryOperator<AccountRules> change, OptionalLong begun) {
    return notes
        .change(
            account,
            AccountRules.NOTE,
            note -> {
              AccountRules before = AccountRules.of(note);
              AccountRules after = change.apply(before);
              boolean isBeginning = after.hold() && !before.hold();
              if (isBeginning && begun.orElse(0) <= before.time()) {
                return Notes.Change.none(note, new Step(before, after, false));
              }
              AccountRules kept = isBeginning ? after.at(begun.getAsLong()) : after;
              return new Notes.Change<>(
                  kept.equals(before) ? note : Optional.of(kept.note()),
                  Optional.empty(),
                  new Step(before, kept, true));
            })
        .thenCompose(
            step -> {
              if (!step.isWritten()) {
                long time = step.before().time() + 1;
                return known
                    .begin(account, time)
                    .thenCompose(done -> change(account, change, OptionalLong.of(time)));
              }
              return step.before().hold() && !step.after().hold()
                  ? end(account, step.after())
                  : CompletableFuture.completedStage(step.after());
            });
  }

  /** Whether that gets known or not: it costs a question a mail at most. */
  private CompletionStage<AccountRules> end(AccountId account, AccountRules rules) {
    return known
        .end(account, rules.time())
        .handle(
            (done, failure) -> {
              if (failure != null) {
                log.info("{}: its domain still takes it for one with rules", account, failure);
              }
              return rules;
            });
  }
}
