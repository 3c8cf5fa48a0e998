package dev.staffetta.smtp.client;

import dev.staffetta.wire.SessionEffect;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/**
 * An operation that an SMTP client session requests.
 *
 * @param <A> the answer
 */
sealed interface SmtpClientEffect<A> extends SessionEffect<SmtpClientEnvironment, A> {
  /** The connection is ready for messages. */
  record Opened() implements SmtpClientEffect<Done> {
    @Override
    public CompletionStage<Done> run(SmtpClientEnvironment with) {
      return done(with::opened);
    }
  }

  /** It is not, and closed. */
  record OpenFailed(HopFailedException failure) implements SmtpClientEffect<Done> {
    @Override
    public CompletionStage<Done> run(SmtpClientEnvironment with) {
      return done(() -> with.openFailed(failure));
    }
  }

  /**
   * Reads the message for what the server may not be able to take.
   *
   * @param toSevenBits whether what is not of ASCII has to be encoded
   */
  record Scan(OutboundMessage mail, boolean toSevenBits) implements SmtpClientEffect<Scanned> {
    @Override
    public CompletionStage<Scanned> run(SmtpClientEnvironment with) {
      return with.scan(mail, toSevenBits);
    }
  }

  /**
   * A message whose content was looked at.
   *
   * @param mail in 7 bits, where it was encoded for that
   */
  record Scanned(OutboundMessage mail, ContentScanResult content) {}

  /**
   * A message is done with.
   *
   * @param outcomes one a recipient
   * @param isUsable whether another may be sent
   */
  record Finished(List<RecipientOutcome> outcomes, boolean isUsable)
      implements SmtpClientEffect<Done> {
    public Finished {
      outcomes = List.copyOf(outcomes);
    }

    @Override
    public CompletionStage<Done> run(SmtpClientEnvironment with) {
      return done(() -> with.channel().finished(outcomes, isUsable));
    }
  }

  /** No other message may be sent. */
  record Unusable() implements SmtpClientEffect<Done> {
    @Override
    public CompletionStage<Done> run(SmtpClientEnvironment with) {
      return done(with.channel()::unusable);
    }
  }

  private static CompletionStage<Done> done(Runnable action) {
    action.run();
    return CompletableFuture.completedStage(Done.done());
  }
}
