package dev.staffetta.smtp.client;

import dev.staffetta.model.MailAddress;

/**
 * What became of a message for one recipient at one hop.
 *
 * @param reply what decided it
 * @param isReportedOn whether the hop offers DSN, and so reports on it (RFC 3461 5.2.1); else a
 *     report of success is ours to write: relayed
 * @param isInDoubt it was lost after the hop had the whole message, which it may have taken (RFC
 *     1047)
 */
public record RecipientOutcome(
    MailAddress recipient,
    Result result,
    RemoteReply reply,
    Scope scope,
    boolean isReportedOn,
    boolean isInDoubt) {
  /** Of which there is no doubt. */
  public RecipientOutcome(
      MailAddress recipient, Result result, RemoteReply reply, Scope scope, boolean isReportedOn) {
    this(recipient, result, reply, scope, isReportedOn, false);
  }

  /** What to do now. */
  public enum Result {
    /** The hop is responsible. */
    DELIVERED,
    TEMPORARY,
    PERMANENT
  }

  /** What the answer is about. */
  public enum Scope {
    /** This recipient. */
    RECIPIENT,
    /** This message, whoever gets it. */
    MESSAGE,
    /** The connection: the next message would fare no better (421, lost, out of time). */
    CONNECTION,
    /**
     * The same, before the server had answered a word about the message: it is as if never sent.
     */
    NOT_BEGUN;

    /** Whether the connection is of no use any more. */
    public boolean isConnectionFailure() {
      return this == CONNECTION || this == NOT_BEGUN;
    }
  }

  /** The server has had enough recipients for once (RFC 5321 4.5.3.1.10). */
  public boolean isTooManyRecipients() {
    return result == Result.TEMPORARY
        && scope == Scope.RECIPIENT
        && (reply.code() == 452 || reply.code() == 552);
  }

  /**
   * Whether it was about this server, so that another of the same domain may take the message at
   * once: it was lost before it had all of it, or says that something is wrong with itself or its
   * network (RFC 3463 3.4, 3.5).
   */
  public boolean isServerSpecific() {
    if (result != Result.TEMPORARY || isInDoubt || isTooManyRecipients()) {
      return false;
    }
    return scope.isConnectionFailure()
        || (reply.code() != 0
            && (reply.status().startsWith("4.3.") || reply.status().startsWith("4.4.")));
  }
}
