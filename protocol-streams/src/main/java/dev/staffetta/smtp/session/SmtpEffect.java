package dev.staffetta.smtp.session;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.Envelope;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.InboundChecker;
import dev.staffetta.sasl.ClientCredentials;
import dev.staffetta.smtp.grammar.SmtpReply;
import dev.staffetta.smtp.message.DefaultHeaderFields;
import dev.staffetta.smtp.message.RecipientResults;
import dev.staffetta.smtp.message.SenderAuthorization;
import dev.staffetta.wire.ConnectionLogin;
import dev.staffetta.wire.SessionEffect;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.util.ByteString;

/**
 * An operation that an SMTP session requests from the rest of the server.
 *
 * @param <A> the answer
 */
sealed interface SmtpEffect<A> extends SessionEffect<SmtpEnvironment, A>
    permits RecipientLookup,
        RefusalRecord,
        SmtpEffect.CheckSender,
        SmtpEffect.LogIn,
        SmtpEffect.DelayGreeting,
        SmtpEffect.RecordOffence,
        SmtpEffect.OpenSpool,
        SmtpEffect.Append,
        SmtpEffect.DiscardSpool,
        SmtpEffect.Deliver,
        SmtpEffect.DeliverEach {

  /** May an account send under an address that is not its own? */
  record CheckSender(AccountId account, MailAddress sender) implements SmtpEffect<Boolean> {
    @Override
    public CompletionStage<Boolean> run(SmtpEnvironment with) {
      return SenderAuthorization.mayUse(
          sender, account, with.service().directory(), with.service().sendAs());
    }
  }

  /** Lets a client wait for its greeting as long as it deserves. */
  record DelayGreeting(InetAddress client) implements SmtpEffect<Done> {
    @Override
    public CompletionStage<Done> run(SmtpEnvironment with) {
      return with.service()
          .examiner()
          .map(judge -> judge.greetingDelay(client))
          .orElseGet(() -> CompletableFuture.completedStage(Duration.ZERO))
          .thenCompose(SmtpEffect::pause);
    }
  }

  /** Remembers that a client behaves badly, and lets it wait for that. */
  record RecordOffence(InetAddress client, InboundChecker.Offence offence)
      implements SmtpEffect<Done> {
    @Override
    public CompletionStage<Done> run(SmtpEnvironment with) {
      return pause(
          with.service()
              .examiner()
              .map(judge -> judge.recordOffence(client, offence))
              .orElse(Duration.ZERO));
    }
  }

  private static CompletionStage<Done> pause(Duration time) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    return time.isZero()
        ? CompletableFuture.completedStage(Done.done())
        : done.completeOnTimeout(Done.done(), time.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Are these credentials valid? */
  record LogIn(ClientCredentials credentials, InetAddress client)
      implements SmtpEffect<ConnectionLogin> {
    @Override
    public CompletionStage<ConnectionLogin> run(SmtpEnvironment with) {
      return ConnectionLogin.authenticate(
          with.service().accounts(), credentials, client, with.session());
    }
  }

  /**
   * Opens the spool with the first octets of a message, our own trace fields.
   *
   * @param missing what the message is given if it lacks it; empty: it comes from another server
   */
  record OpenSpool(
      ByteString trace, InboundChecker.Arrival arrival, Optional<DefaultHeaderFields> missing)
      implements SmtpEffect<Done> {
    @Override
    public CompletionStage<Done> run(SmtpEnvironment with) {
      return with.message().open(trace, arrival, missing);
    }
  }

  /** Adds to the message in the spool. */
  record Append(ByteString octets) implements SmtpEffect<Done> {
    @Override
    public CompletionStage<Done> run(SmtpEnvironment with) {
      return with.message().append(octets);
    }
  }

  /** Frees the spool; the message is not wanted any more. */
  record DiscardSpool() implements SmtpEffect<Done> {
    @Override
    public CompletionStage<Done> run(SmtpEnvironment with) {
      with.message().discard();
      return CompletableFuture.completedStage(Done.done());
    }
  }

  /**
   * Delivers the message in the spool, then frees it. Answered by the reply that it is in every
   * recipient's mailbox, durably, or that it is not fit to be sent.
   *
   * @param id names the message in the log
   */
  record Deliver(String id, Envelope envelope) implements SmtpEffect<SmtpReply> {
    @Override
    public CompletionStage<SmtpReply> run(SmtpEnvironment with) {
      return with.message().deliver(id, envelope);
    }
  }

  /** As {@link Deliver}, but each recipient succeeds or fails by itself. */
  record DeliverEach(String id, Envelope envelope) implements SmtpEffect<RecipientResults> {
    @Override
    public CompletionStage<RecipientResults> run(SmtpEnvironment with) {
      return with.message().deliverEach(id, envelope);
    }
  }
}
