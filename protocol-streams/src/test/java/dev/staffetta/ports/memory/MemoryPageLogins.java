package dev.staffetta.ports.memory;

import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.Accounts.Admission;
import dev.staffetta.ports.PageLogins;
import dev.staffetta.ports.Refusal;
import java.net.InetAddress;
import java.time.Instant;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Tokens count until they are logged out, or the password is changed. */
final class MemoryPageLogins implements PageLogins {
  private final MemoryMail mail;

  MemoryPageLogins(MemoryMail mail) {
    this.mail = mail;
  }

  @Override
  public CompletionStage<Outcome> logIn(
      String user, String password, String code, InetAddress client) {
    return mail.call(
        PortCall.PAGE_LOGINS,
        () -> {
          MemoryAccount account = mail.accounts.get(user.toLowerCase(Locale.ROOT));
          if (account == null || !account.password.equals(password)) {
            throw new Refusal(Refusal.Code.NOPERM, "user or password is wrong");
          }
          if (account.wantsCode && code.isEmpty()) {
            return new Outcome.CodeWanted();
          }
          if (account.wantsCode && !code.equals(MemoryMail.CODE)) {
            throw new Refusal(Refusal.Code.NOPERM, "the code is wrong");
          }
          String token = UUID.randomUUID().toString();
          mail.pages.put(token, account.id);
          return new Outcome.LoggedIn(account.id, token, Instant.MAX);
        });
  }

  @Override
  public CompletionStage<Admission> resume(String token, InetAddress client, Runnable end) {
    return mail.call(
        PortCall.PAGE_LOGINS,
        () -> {
          AccountId account = mail.pages.get(token);
          if (account == null) {
            throw new Refusal(Refusal.Code.NOPERM, "the page is logged out");
          }
          return mail.sessions.admit(account, token, end);
        });
  }

  @Override
  public CompletionStage<Boolean> mayChangePassword(AccountId account) {
    return CompletableFuture.completedStage(true);
  }

  @Override
  public CompletionStage<Void> logOut(String token) {
    return mail.call(
        PortCall.PAGE_LOGINS,
        () -> {
          AccountId account = mail.pages.remove(token);
          if (account != null) {
            mail.sessions.end(account, token::equals);
          }
          return null;
        });
  }
}
