package dev.staffetta.ports;

import dev.staffetta.model.AuthorAuthentication;
import dev.staffetta.model.DmarcFailure;
import dev.staffetta.model.Envelope;
import dev.staffetta.model.MailAddress;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/** Checks inbound mail from other servers as it arrives, and the clients that send it. */
public interface InboundChecker {
  /** How long a client that has just come is let wait for its greeting. Comes soon. */
  CompletionStage<Duration> greetingDelay(InetAddress client);

  /** A client behaves badly; how long it is let wait for that. Must not block. */
  Duration recordOffence(InetAddress client, Offence offence);

  /** What no well-behaved client does, or not often. */
  enum Offence {
    TALKS_BEFORE_GREETING,
    UNKNOWN_RECIPIENT
  }

  /** Begins with a message, and with what can be asked before it is there. Must not block. */
  MessageCheck begin(Arrival arrival);

  /**
   * How a message comes in.
   *
   * @param id names it in the log
   * @param greeting what the client said in HELO or EHLO
   * @param sender empty: the null sender
   */
  record Arrival(String id, InetAddress client, String greeting, Optional<MailAddress> sender) {}

  /** Of one message, which may end at any moment. One call at a time; none blocks. */
  interface MessageCheck {
    /** The next octets as the client sent them; what of them is kept. */
    ByteString take(ByteString octets);

    /** The message is whole; what of it was held back. */
    ByteString finish();

    /**
     * What came of it, after {@link #finish}. Comes in bounded time, and never fails.
     *
     * @param message as it is kept, with our trace fields
     */
    CompletionStage<CheckResult> evaluate(Envelope envelope, SpooledMessage message);
  }

  /**
   * What is to be done with a message.
   *
   * @param refusal why it is not taken; empty: it is
   * @param fields whole header fields to stand at its top
   * @param isJunk whether it goes to Junk
   * @param wantedBy recipients for whom it does not all the same
   * @param dmarcFailure empty: it passed, or DMARC does not apply to it
   */
  record CheckResult(
      Optional<Rejection> refusal,
      ByteString fields,
      boolean isJunk,
      Set<MailAddress> wantedBy,
      Optional<DmarcFailure> dmarcFailure,
      AuthorAuthentication author) {
    public CheckResult {
      wantedBy = Set.copyOf(wantedBy);
    }

    /** The same for all recipients. */
    public CheckResult(Optional<Rejection> refusal, ByteString fields, boolean isJunk) {
      this(refusal, fields, isJunk, Set.of(), Optional.empty(), AuthorAuthentication.NONE);
    }
  }

  /**
   * Why a message is not taken, as its client is told.
   *
   * @param status an enhanced status code (RFC 3463) of class 4 or 5
   */
  record Rejection(String status, String text) {}
}
