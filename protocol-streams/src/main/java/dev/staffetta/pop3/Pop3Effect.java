package dev.staffetta.pop3;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.sasl.ClientCredentials;
import dev.staffetta.wire.ConnectionLogin;
import dev.staffetta.wire.SessionEffect;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.util.ByteString;

/**
 * An operation that a POP3 session requests from the ports.
 *
 * @param <A> the answer
 */
sealed interface Pop3Effect<A> extends SessionEffect<Pop3Environment, A> {
  /**
   * Are these credentials valid? Then the maildrop is locked before the INBOX is read, so that no
   * other session changes what is read.
   *
   * @param client whose failures are counted
   */
  record LogIn(ClientCredentials credentials, InetAddress client) implements Pop3Effect<Maildrop> {
    @Override
    public CompletionStage<Maildrop> run(Pop3Environment with) {
      return ConnectionLogin.authenticate(with.accounts(), credentials, client, with.session())
          .thenCompose(login -> login.endOnFailure(lock(login, with)));
    }

    private static CompletionStage<Maildrop> lock(ConnectionLogin login, Pop3Environment with) {
      return with.accounts()
          .lockMaildrop(login.account())
          .thenApply(lock -> login.holding(with.session().hold(lock::release)))
          .thenCompose(locked -> locked.endOnFailure(open(locked, with)));
    }

    private static CompletionStage<Maildrop> open(ConnectionLogin login, Pop3Environment with) {
      return with.mailboxes()
          .view(MailboxId.inboxOf(login.account()))
          .thenCompose(
              inbox ->
                  with.importedUidls()
                      .apply(inbox)
                      .thenApply(uidls -> Maildrop.of(login, inbox, uidls)));
    }
  }

  /** Whole messages; empty where one is gone. */
  record ReadSmall(AccountId account, List<ContentStore.SmallRange> messages)
      implements Pop3Effect<List<Optional<ByteString>>> {
    @Override
    public CompletionStage<List<Optional<ByteString>>> run(Pop3Environment with) {
      return with.contents().readSmall(account, messages);
    }
  }

  /**
   * Removes the marked messages, perhaps none, and ends the login. That comes before the answer: a
   * client that has it may log in again at once.
   */
  record Update(Maildrop maildrop) implements Pop3Effect<Done> {
    @Override
    public CompletionStage<Done> run(Pop3Environment with) {
      UidSet marked = maildrop.marked();
      CompletionStage<?> removed =
          marked.isEmpty()
              ? CompletableFuture.completedStage(marked)
              : with.mailboxes().expunge(maildrop.mailbox(), new Mailboxes.Expunge.Exactly(marked));
      return removed
          .whenComplete((done, failure) -> maildrop.login().end())
          .thenApply(done -> Done.done());
    }
  }
}
