package dev.staffetta.account;

import dev.staffetta.account.Logins.Page;
import dev.staffetta.ports.MailProtocol;
import dev.staffetta.ports.Refusal;
import dev.staffetta.sharding.Answer;
import dev.staffetta.sharding.DecidedCommand;
import dev.staffetta.sharding.Decision;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * What an account is told of who logs in to it. Each may be sent again without harm: what it makes
 * has been made up by who sends it.
 *
 * @param <R> what is answered
 */
sealed interface LoginCommand<R>
    extends AccountCommand, DecidedCommand<AccountState, AccountChange, AccountContext, R> {

  /** What becomes of all that opens the account. */
  private static <R> Decision<AccountChange, R> become(
      AccountState state, Logins after, boolean endsPush, R answer) {
    return Decision.answer(
        answer,
        state.logins().equals(after)
            ? List.of()
            : List.of(new AccountChange.LoginsChanged(after, endsPush)));
  }

  /** A command that says only what the account's {@link Logins} become. */
  sealed interface Simple extends LoginCommand<Done> {
    /** They afterwards; throws {@link Refusal} for no. */
    Logins changed(Logins logins, Instant now);

    /** Whether the account's push subscriptions end if it changes anything. */
    default boolean endsPushSubscriptions() {
      return false;
    }

    @Override
    default Decision<AccountChange, Done> decide(AccountState state, AccountContext context) {
      AccountDecisions.requireActive(state);
      return become(
          state,
          changed(state.logins(), context.now()),
          endsPushSubscriptions(),
          Done.getInstance());
    }
  }

  /**
   * Adds an app password.
   *
   * @param digest of {@link RandomSecret}
   */
  record AddAppPassword(
      String name, Set<MailProtocol> opens, String digest, ActorRef<Answer<Done>> replyTo)
      implements Simple {
    @Override
    public Logins changed(Logins logins, Instant now) {
      return logins.plusAppPassword(name, opens, digest, now);
    }
  }

  /**
   * Removes an app password.
   *
   * @param name empty: all there are
   */
  record RemoveAppPassword(Optional<String> name, ActorRef<Answer<Done>> replyTo)
      implements Simple {
    @Override
    public Logins changed(Logins logins, Instant now) {
      return name.map(logins::withoutAppPassword).orElseGet(logins::withoutAppPasswords);
    }
  }

  /**
   * Somebody has logged in.
   *
   * @param appPassword its name; empty: by the account's own password
   */
  record NoteLogin(
      MailProtocol protocol, Optional<String> appPassword, ActorRef<Answer<Done>> replyTo)
      implements Simple {
    @Override
    public Logins changed(Logins logins, Instant now) {
      return logins.after(protocol, appPassword, now);
    }
  }

  /** A directory elsewhere has taken a password. */
  record NoteElsewhere(Logins.Elsewhere taken, ActorRef<Answer<Done>> replyTo) implements Simple {
    @Override
    public Logins changed(Logins logins, Instant now) {
      return logins.withElsewhere(Optional.of(taken));
    }

    /** Without the hash. */
    @Override
    public String toString() {
      return "NoteElsewhere";
    }
  }

  /**
   * A directory elsewhere takes a password no more: pages that it has opened are logged out.
   *
   * @param passwordHash of that one; another one stays
   */
  record ForgetElsewhere(String passwordHash, ActorRef<Answer<Done>> replyTo) implements Simple {
    @Override
    public Logins changed(Logins logins, Instant now) {
      return logins.elsewhere().filter(known -> known.passwordHash().equals(passwordHash)).isEmpty()
          ? logins
          : logins.withElsewhere(Optional.of(Logins.Elsewhere.NO_PASSWORD)).withoutPages();
    }

    @Override
    public boolean endsPushSubscriptions() {
      return true;
    }

    /** Without the hash. */
    @Override
    public String toString() {
      return "ForgetElsewhere";
    }
  }

  /**
   * Lets a browser in whose user has given the right password.
   *
   * @param passwordHash that the password was right for
   * @param code of the second factor; empty: none was given
   * @param token its digest
   */
  record OpenPage(
      String passwordHash,
      String code,
      String token,
      Instant until,
      ActorRef<Answer<PageAnswer>> replyTo)
      implements LoginCommand<PageAnswer> {
    @Override
    public Decision<AccountChange, PageAnswer> decide(AccountState state, AccountContext context) {
      AccountDecisions.requireActive(state);
      Logins logins = state.logins();
      if (logins.hasPage(token, context.now())) {
        return Decision.answer(PageAnswer.OPEN);
      }
      if (!state.passwordHash().equals(passwordHash)) {
        return Decision.answer(PageAnswer.OTHER_PASSWORD);
      }
      Logins open =
          logins
              .plusPage(new Page(token, until), context.now())
              .after(MailProtocol.JMAP, Optional.empty(), context.now());
      if (!logins.wantsCode()) {
        return become(state, open, false, PageAnswer.OPEN);
      }
      if (code.isEmpty()) {
        return Decision.answer(PageAnswer.CODE_WANTED);
      }
      return logins
          .secondFactor()
          .flatMap(factor -> factor.used(code, context.now()))
          .map(used -> become(state, open.with(Optional.of(used)), false, PageAnswer.OPEN))
          .orElseGet(() -> Decision.answer(PageAnswer.WRONG_CODE));
    }
  }

  /** What comes of {@link OpenPage}. */
  enum PageAnswer {
    OPEN,
    CODE_WANTED,
    WRONG_CODE,
    /** It was changed meanwhile, or its hash: verify it again. */
    OTHER_PASSWORD
  }

  /** A browser's user has logged out. */
  record ClosePage(String token, ActorRef<Answer<Done>> replyTo) implements Simple {
    @Override
    public Logins changed(Logins logins, Instant now) {
      return logins.withoutPage(token);
    }
  }

  /** Begins with a second factor, see {@link SecondFactor}. */
  record EnrolSecondFactor(String secret, ActorRef<Answer<Done>> replyTo) implements Simple {
    @Override
    public Logins changed(Logins logins, Instant now) {
      if (logins.wantsCode()) {
        throw new Refusal(Refusal.Code.ALREADYEXISTS, "the account has a second factor already");
      }
      return logins.with(Optional.of(SecondFactor.enrolled(secret)));
    }
  }

  /**
   * Turns it on, and ends the browser sessions that were opened without it.
   *
   * @param recovery digests of the codes that do without the device
   * @param keptSession the one that stays, as {@link CredentialIds} names it
   */
  record ConfirmSecondFactor(
      String code,
      List<String> recovery,
      Optional<String> keptSession,
      ActorRef<Answer<Done>> replyTo)
      implements Simple {
    @Override
    public Logins changed(Logins logins, Instant now) {
      SecondFactor factor =
          logins
              .secondFactor()
              .orElseThrow(
                  () -> new Refusal(Refusal.Code.NONEXISTENT, "no second factor was begun with"));
      if (factor.isOn() && factor.recovery().equals(recovery)) {
        return logins;
      }
      if (factor.isOn()) {
        throw new Refusal(Refusal.Code.ALREADYEXISTS, "the account has a second factor already");
      }
      Logins closed =
          logins.pages().stream()
              .filter(
                  page ->
                      keptSession.equals(Optional.of(CredentialIds.ofBrowserSession(page.token()))))
              .findFirst()
              .map(kept -> logins.withoutPages().plusPage(kept, now))
              .orElseGet(logins::withoutPages);
      return closed.with(
          Optional.of(
              factor
                  .used(code, now)
                  .orElseThrow(() -> new Refusal(Refusal.Code.NOPERM, "the code is wrong"))
                  .confirmed(recovery)));
    }

    @Override
    public boolean endsPushSubscriptions() {
      return true;
    }
  }

  /** Pages ask for the password only. */
  record ForgetSecondFactor(ActorRef<Answer<Done>> replyTo) implements Simple {
    @Override
    public Logins changed(Logins logins, Instant now) {
      return logins.with(Optional.empty());
    }
  }
}
