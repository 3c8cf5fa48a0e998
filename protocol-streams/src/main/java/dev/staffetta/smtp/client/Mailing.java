package dev.staffetta.smtp.client;

import dev.staffetta.config.RelayClientSettings;
import dev.staffetta.smtp.client.RecipientOutcome.Result;
import dev.staffetta.smtp.client.RecipientOutcome.Scope;
import dev.staffetta.smtp.client.Transaction.Due;
import dev.staffetta.smtp.client.Transaction.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Handles the replies of a mail transaction, from MAIL to the recipients' outcomes.
 *
 * <p>With PIPELINING, each batch holds as many commands as fit in {@link #FLIGHT_IN_OCTETS}, and
 * DATA goes with the last RCPT. A batch and its replies fit in both sides' buffers, so neither side
 * blocks on the other (RFC 2920 3.1). BDAT waits for the replies to RCPT, so that the message is
 * not sent in vain if no recipient is accepted.
 */
record Mailing(Transaction transaction) implements Reading {
  private static final int FLIGHT_IN_OCTETS = 8 * 1024;

  /** Starts a message, once it is known that nothing is against it. */
  static void begin(Turn turn, OutgoingMail mail) {
    Extensions offered = turn.state().offered();
    if (!ServerLimits.needsScan(mail, offered)) {
      admit(turn, mail, ContentScan.ASCII);
      return;
    }
    turn.read(new Mailing(Transaction.of(mail)));
    turn.ask(
        new ClientEffect.Scan(mail, !offered.hasEightBit()),
        (t, scanned) -> {
          if (t.state().reading() instanceof Mailing) {
            admit(t, scanned.mail(), scanned.content());
          }
        },
        (t, refusal) -> t.state().reading().unreadable(t, refusal.getMessage()));
  }

  private static void admit(Turn turn, OutgoingMail mail, ContentScan content) {
    Transaction transaction = ServerLimits.check(turn.state(), mail, content);
    if (transaction.isDecided()) {
      turn.finished(transaction);
    } else {
      begin(turn, transaction);
    }
  }

  private static void begin(Turn turn, Transaction transaction) {
    if (!turn.state().needsReset()) {
      mail(turn, transaction, new StringBuilder(), new ArrayList<>());
      return;
    }
    StringBuilder text = new StringBuilder(CommandGrammar.RSET);
    List<Due> due = new ArrayList<>(List.of(Due.of(Verb.RSET)));
    if (turn.state().offered().hasPipelining()) {
      mail(turn, transaction, text, due);
    } else {
      say(turn, transaction, text, due);
    }
  }

  private static void mail(Turn turn, Transaction transaction, StringBuilder text, List<Due> due) {
    text.append(CommandGrammar.mail(transaction.mail(), turn.state().offered()));
    due.add(Due.of(Verb.MAIL));
    if (turn.state().offered().hasPipelining()) {
      recipients(turn, transaction, text, due);
    } else {
      say(turn, transaction, text, due);
    }
  }

  private static void recipients(
      Turn turn, Transaction transaction, StringBuilder text, List<Due> due) {
    Extensions offered = turn.state().offered();
    boolean isPipelined = offered.hasPipelining();
    int next = transaction.named();
    boolean isFull = false;
    while (next < transaction.size() && !isFull) {
      if (!transaction.isDecided(next)) {
        text.append(
            CommandGrammar.recipient(
                transaction.recipient(next),
                transaction.mail().options().of(transaction.recipient(next)),
                offered));
        due.add(new Due(Verb.RCPT, next));
        isFull = !isPipelined || text.length() >= FLIGHT_IN_OCTETS;
      }
      next++;
    }
    if (due.isEmpty()) {
      content(turn, transaction.naming(next)); // Only such were left that are decided.
      return;
    }
    if (isPipelined && next == transaction.size() && !isFull && !offered.hasChunking()) {
      text.append(CommandGrammar.DATA);
      due.add(Due.of(Verb.DATA));
    }
    say(turn, transaction.naming(next), text, due);
  }

  private static void say(Turn turn, Transaction transaction, StringBuilder text, List<Due> due) {
    turn.say(text.toString());
    turn.state(turn.state().needingReset(true));
    turn.read(new Mailing(transaction.withDue(due)));
  }

  @Override
  public void on(Turn turn, ServerReply reply) {
    if (transaction.due().isEmpty()) {
      Reading.super.on(turn, reply);
      return;
    }
    Due due = transaction.due().get(0);
    if (reply.code() == ServerReply.CLOSING) {
      close(
          turn,
          transaction.decideRest(
              Result.TEMPORARY, reply.remote(), transaction.scopeOfLoss(), false));
    } else if (reply.isIntermediate() != (due.verb() == Verb.DATA && reply.code() < 400)) {
      outOfStep(turn, "it answered " + reply.code() + " to " + name(due));
    } else {
      answered(turn, due, transaction.afterDue(), reply);
    }
  }

  private static void answered(Turn turn, Due due, Transaction after, ServerReply reply) {
    switch (due.verb()) {
      case RSET -> reset(turn, after, reply);
      case MAIL ->
          proceed(
              turn,
              reply.isPositive()
                  ? after
                  : after.decideRest(result(reply), reply.remote(), Scope.MESSAGE, false));
      case RCPT -> proceed(turn, recipient(after, due.recipient(), reply));
      case DATA -> data(turn, after, reply);
      case END -> {
        turn.state(turn.state().needingReset(false));
        proceed(turn, placed(turn, after, due.recipient(), reply));
      }
      case LONE_DOT -> proceed(turn, after);
    }
  }

  private static void reset(Turn turn, Transaction transaction, ServerReply reply) {
    if (!reply.isPositive()) {
      close(
          turn,
          transaction.decideRest(
              Result.TEMPORARY, reply.remote().asTemporary(), Scope.CONNECTION, false));
    } else if (transaction.due().isEmpty()) {
      mail(turn, transaction, new StringBuilder(), new ArrayList<>());
    } else {
      proceed(turn, transaction);
    }
  }

  private static Transaction recipient(Transaction transaction, int index, ServerReply reply) {
    Transaction answered = transaction.answering(index + 1);
    if (reply.isPositive()) {
      return answered;
    }
    // RFC 5321 4.5.3.1.10: 552 was the code for too many recipients, and still stands for 452.
    boolean isTooMany = reply.code() == 552;
    return answered.decide(
        index,
        isTooMany ? Result.TEMPORARY : result(reply),
        isTooMany ? reply.remote().asTemporary() : reply.remote(),
        Scope.RECIPIENT,
        false);
  }

  private static void data(Turn turn, Transaction transaction, ServerReply reply) {
    List<Integer> accepted = transaction.accepted();
    if (!reply.isIntermediate()) {
      proceed(turn, transaction.decideRest(result(reply), reply.remote(), Scope.MESSAGE, false));
    } else if (accepted.isEmpty()) {
      // RFC 2920 3.1: it takes DATA although it refused every recipient.
      turn.say(CommandGrammar.LONE_DOT);
      turn.read(new Mailing(transaction.withDue(List.of(Due.of(Verb.LONE_DOT)))));
    } else {
      turn.say(new ClientOutput.Dotted(transaction.mail()));
      turn.read(new Mailing(transaction.withDue(ends(turn, accepted))));
    }
  }

  private static void content(Turn turn, Transaction transaction) {
    if (!turn.state().offered().hasChunking()) {
      say(turn, transaction, new StringBuilder(CommandGrammar.DATA), List.of(Due.of(Verb.DATA)));
      return;
    }
    turn.say(CommandGrammar.lastChunk(transaction.mail().size()));
    turn.say(new ClientOutput.Counted(transaction.mail()));
    turn.read(new Mailing(transaction.withDue(ends(turn, transaction.accepted()))));
  }

  /** RFC 2033 4.2: LMTP answers for each recipient that was accepted. */
  private static List<Due> ends(Turn turn, List<Integer> accepted) {
    return turn.rules().isLmtp()
        ? accepted.stream().map(index -> new Due(Verb.END, index)).toList()
        : List.of(Due.of(Verb.END));
  }

  private static Transaction placed(
      Turn turn, Transaction transaction, int recipient, ServerReply reply) {
    boolean isReported = reply.isPositive() && turn.state().offered().hasReports();
    return recipient == Due.ALL
        ? transaction.decideRest(result(reply), reply.remote(), Scope.MESSAGE, isReported)
        : transaction.decide(recipient, result(reply), reply.remote(), Scope.RECIPIENT, isReported);
  }

  /** Says what comes next when all that was said is answered. */
  private static void proceed(Turn turn, Transaction transaction) {
    if (!transaction.due().isEmpty()) {
      turn.read(new Mailing(transaction));
    } else if (transaction.isDecided()) {
      turn.finished(transaction);
    } else if (transaction.named() < transaction.size()) {
      recipients(turn, transaction, new StringBuilder(), new ArrayList<>());
    } else {
      content(turn, transaction);
    }
  }

  /**
   * The server does not wait for the end of the message. What it refuses is refused; the rest of
   * the message would be sent in vain, or taken for commands, so the connection ends.
   */
  @Override
  public void interrupted(Turn turn, ServerReply reply) {
    if (reply.code() == ServerReply.CLOSING) {
      close(
          turn, transaction.decideRest(Result.TEMPORARY, reply.remote(), Scope.CONNECTION, false));
    } else if (reply.isPositive() || reply.isIntermediate()) {
      lost(
          turn,
          transaction,
          "it answered " + reply.code() + " before it had the whole message",
          true);
    } else {
      close(turn, transaction.decideRest(result(reply), reply.remote(), Scope.MESSAGE, false));
    }
  }

  @Override
  public void end(Turn turn, End end) {
    lost(turn, transaction, end.why(), end.isInBody());
  }

  /** The connection is of no use any more. */
  static void lost(Turn turn, Transaction transaction, String why, boolean isInBody) {
    boolean isInDoubt = transaction.isInDoubt() && !isInBody;
    String text =
        isInDoubt ? "the outcome is unknown: the whole message was sent, then " + why : why;
    RemoteReply reply = new RemoteReply(0, "4.4.2", text);
    close(
        turn,
        isInDoubt
            ? transaction.doubtRest(reply)
            : transaction.decideRest(Result.TEMPORARY, reply, transaction.scopeOfLoss(), false));
  }

  /**
   * An answer is missing, or is none to what was asked. A server that swallows answers to commands
   * in one flight makes later ones look like those to earlier commands: so what was taken for a
   * refusal of a recipient may not have been one, and is not final.
   */
  @Override
  public void outOfStep(Turn turn, String why) {
    boolean isPipelined = turn.state().offered().hasPipelining() && !transaction.isInDoubt();
    lost(turn, isPipelined ? transaction.undecided() : transaction, why, false);
  }

  /** It is we who cannot send the message. */
  @Override
  public void unreadable(Turn turn, String why) {
    RemoteReply reply =
        new RemoteReply(0, "4.3.0", "the message could not be read from the store here: " + why);
    close(turn, transaction.decideRest(Result.TEMPORARY, reply, Scope.MESSAGE, false));
  }

  private static void close(Turn turn, Transaction decided) {
    turn.start(new ClientEffect.Finished(decided.decided(), false));
    turn.close();
  }

  @Override
  public Duration timeout(RelayClientSettings settings) {
    return transaction.timeout(settings);
  }

  @Override
  public String awaited() {
    return transaction.awaited();
  }

  private static Result result(ServerReply reply) {
    if (reply.isPositive()) {
      return Result.DELIVERED;
    }
    return reply.isPermanent() ? Result.PERMANENT : Result.TEMPORARY;
  }

  private static String name(Due due) {
    return due.verb() == Verb.END || due.verb() == Verb.LONE_DOT
        ? "the message"
        : due.verb().toString();
  }
}
