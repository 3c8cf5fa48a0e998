package dev.staffetta.smtp.client;

import dev.staffetta.config.RelayClientSettings;
import dev.staffetta.smtp.client.RecipientOutcome.Result;
import dev.staffetta.smtp.client.RecipientOutcome.Scope;
import dev.staffetta.smtp.client.SmtpClientTransaction.PendingReply;
import dev.staffetta.smtp.client.SmtpClientTransaction.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Handles the replies of a mail transaction, from MAIL to the recipients' outcomes.
 *
 * <p>With PIPELINING, each batch holds as many commands as fit in {@link #MAX_PIPELINED_OCTETS},
 * and DATA goes with the last RCPT. A batch and its replies fit in both sides' buffers, so neither
 * side blocks on the other (RFC 2920 3.1). BDAT waits for the replies to RCPT, so that the message
 * is not sent in vain if no recipient is accepted.
 */
record MailTransactionHandler(SmtpClientTransaction transaction) implements SmtpClientInputHandler {
  private static final int MAX_PIPELINED_OCTETS = 8 * 1024;

  /** Starts a message, once it is known that nothing is against it. */
  static void begin(SmtpClientStepBuilder turn, OutboundMessage mail) {
    EhloExtensions offered = turn.state().offered();
    if (mail.isProbe() || !ServerLimitChecker.needsScan(mail, offered)) {
      admit(turn, mail, ContentScanResult.ASCII);
      return;
    }
    turn.expect(new MailTransactionHandler(SmtpClientTransaction.of(mail)));
    turn.ask(
        new SmtpClientEffect.Scan(mail, !offered.hasEightBit()),
        (t, scanned) -> {
          if (t.state().reading() instanceof MailTransactionHandler) {
            admit(t, scanned.mail(), scanned.content());
          }
        },
        (t, refusal) -> t.state().reading().unreadable(t, refusal.getMessage()));
  }

  private static void admit(
      SmtpClientStepBuilder turn, OutboundMessage mail, ContentScanResult content) {
    SmtpClientTransaction transaction = ServerLimitChecker.check(turn.state(), mail, content);
    if (transaction.isDecided()) {
      turn.finished(transaction);
    } else {
      begin(turn, transaction);
    }
  }

  private static void begin(SmtpClientStepBuilder turn, SmtpClientTransaction transaction) {
    if (!turn.state().needsReset()) {
      mail(turn, transaction, new StringBuilder(), new ArrayList<>());
      return;
    }
    StringBuilder text = new StringBuilder(SmtpCommandWriter.RSET);
    List<PendingReply> due = new ArrayList<>(List.of(PendingReply.of(Verb.RSET)));
    if (turn.state().offered().hasPipelining()) {
      mail(turn, transaction, text, due);
    } else {
      say(turn, transaction, text, due);
    }
  }

  private static void mail(
      SmtpClientStepBuilder turn,
      SmtpClientTransaction transaction,
      StringBuilder text,
      List<PendingReply> due) {
    text.append(SmtpCommandWriter.mail(transaction.mail(), turn.state().offered()));
    due.add(PendingReply.of(Verb.MAIL));
    if (turn.state().offered().hasPipelining()) {
      recipients(turn, transaction, text, due);
    } else {
      say(turn, transaction, text, due);
    }
  }

  private static void recipients(
      SmtpClientStepBuilder turn,
      SmtpClientTransaction transaction,
      StringBuilder text,
      List<PendingReply> due) {
    EhloExtensions offered = turn.state().offered();
    boolean isPipelined = offered.hasPipelining();
    int next = transaction.named();
    boolean isFull = false;
    while (next < transaction.size() && !isFull) {
      if (!transaction.isDecided(next)) {
        text.append(
            SmtpCommandWriter.recipient(
                transaction.recipient(next),
                transaction.mail().options().of(transaction.recipient(next)),
                offered));
        due.add(new PendingReply(Verb.RCPT, next));
        isFull = !isPipelined || text.length() >= MAX_PIPELINED_OCTETS;
      }
      next++;
    }
    if (due.isEmpty()) {
      content(turn, transaction.withRcptSent(next)); // Only such were left that are decided.
      return;
    }
    if (isPipelined
        && next == transaction.size()
        && !isFull
        && !offered.hasChunking()
        && !transaction.mail().isProbe()) {
      text.append(SmtpCommandWriter.DATA);
      due.add(PendingReply.of(Verb.DATA));
    }
    say(turn, transaction.withRcptSent(next), text, due);
  }

  private static void say(
      SmtpClientStepBuilder turn,
      SmtpClientTransaction transaction,
      StringBuilder text,
      List<PendingReply> due) {
    turn.sendCommands(text.toString());
    turn.state(turn.state().needingReset(true));
    turn.expect(new MailTransactionHandler(transaction.withPending(due)));
  }

  @Override
  public void on(SmtpClientStepBuilder turn, ServerReply reply) {
    if (transaction.due().isEmpty()) {
      SmtpClientInputHandler.super.on(turn, reply);
      return;
    }
    PendingReply due = transaction.due().get(0);
    if (reply.code() == ServerReply.CLOSING) {
      close(
          turn,
          transaction.decideRest(
              Result.TEMPORARY, reply.remote(), transaction.scopeOfLoss(), false));
    } else if (reply.isIntermediate() != (due.verb() == Verb.DATA && reply.code() < 400)) {
      outOfSync(turn, "the server replied " + reply.code() + " to " + name(due));
    } else {
      answered(turn, due, transaction.afterReply(), reply);
    }
  }

  private static void answered(
      SmtpClientStepBuilder turn,
      PendingReply due,
      SmtpClientTransaction after,
      ServerReply reply) {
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

  private static void reset(
      SmtpClientStepBuilder turn, SmtpClientTransaction transaction, ServerReply reply) {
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

  private static SmtpClientTransaction recipient(
      SmtpClientTransaction transaction, int index, ServerReply reply) {
    SmtpClientTransaction answered = transaction.withRcptAnswered(index + 1);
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

  private static void data(
      SmtpClientStepBuilder turn, SmtpClientTransaction transaction, ServerReply reply) {
    List<Integer> accepted = transaction.accepted();
    if (!reply.isIntermediate()) {
      proceed(turn, transaction.decideRest(result(reply), reply.remote(), Scope.MESSAGE, false));
    } else if (accepted.isEmpty()) {
      // RFC 2920 3.1: it takes DATA although it refused every recipient.
      turn.sendCommands(SmtpCommandWriter.LONE_DOT);
      turn.expect(
          new MailTransactionHandler(
              transaction.withPending(List.of(PendingReply.of(Verb.LONE_DOT)))));
    } else {
      turn.emit(new SmtpClientOutput.DataContent(transaction.mail()));
      turn.expect(new MailTransactionHandler(transaction.withPending(ends(turn, accepted))));
    }
  }

  private static void content(SmtpClientStepBuilder turn, SmtpClientTransaction transaction) {
    if (transaction.mail().isProbe()) {
      RemoteReply accepted = new RemoteReply(250, "2.1.5", "the recipient is accepted");
      turn.finished(transaction.decideRest(Result.DELIVERED, accepted, Scope.RECIPIENT, false));
      return;
    }
    if (!turn.state().offered().hasChunking()) {
      say(
          turn,
          transaction,
          new StringBuilder(SmtpCommandWriter.DATA),
          List.of(PendingReply.of(Verb.DATA)));
      return;
    }
    turn.sendCommands(SmtpCommandWriter.lastChunk(transaction.mail().size()));
    turn.emit(new SmtpClientOutput.BdatContent(transaction.mail()));
    turn.expect(
        new MailTransactionHandler(transaction.withPending(ends(turn, transaction.accepted()))));
  }

  /** RFC 2033 4.2: LMTP answers for each recipient that was accepted. */
  private static List<PendingReply> ends(SmtpClientStepBuilder turn, List<Integer> accepted) {
    return turn.rules().isLmtp()
        ? accepted.stream().map(index -> new PendingReply(Verb.END, index)).toList()
        : List.of(PendingReply.of(Verb.END));
  }

  private static SmtpClientTransaction placed(
      SmtpClientStepBuilder turn,
      SmtpClientTransaction transaction,
      int recipient,
      ServerReply reply) {
    boolean isReported = reply.isPositive() && turn.state().offered().hasDsn();
    return recipient == PendingReply.ALL
        ? transaction.decideRest(result(reply), reply.remote(), Scope.MESSAGE, isReported)
        : transaction.decide(recipient, result(reply), reply.remote(), Scope.RECIPIENT, isReported);
  }

  /** Says what comes next when all that was said is answered. */
  private static void proceed(SmtpClientStepBuilder turn, SmtpClientTransaction transaction) {
    if (!transaction.due().isEmpty()) {
      turn.expect(new MailTransactionHandler(transaction));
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
  public void interrupted(SmtpClientStepBuilder turn, ServerReply reply) {
    if (reply.code() == ServerReply.CLOSING) {
      close(
          turn, transaction.decideRest(Result.TEMPORARY, reply.remote(), Scope.CONNECTION, false));
    } else if (reply.isPositive() || reply.isIntermediate()) {
      lost(
          turn,
          transaction,
          "the server replied " + reply.code() + " before the end of the message",
          true);
    } else {
      close(turn, transaction.decideRest(result(reply), reply.remote(), Scope.MESSAGE, false));
    }
  }

  @Override
  public void end(SmtpClientStepBuilder turn, CloseReason end) {
    lost(turn, transaction, end.why(), end.isInBody());
  }

  /** The connection is of no use any more. */
  static void lost(
      SmtpClientStepBuilder turn, SmtpClientTransaction transaction, String why, boolean isInBody) {
    boolean isInDoubt = transaction.isInDoubt() && !isInBody;
    String text =
        isInDoubt ? "the outcome is unknown: the whole message was sent, then " + why : why;
    RemoteReply reply = new RemoteReply(0, "4.4.2", text);
    close(
        turn,
        isInDoubt
            ? transaction.markRestInDoubt(reply)
            : transaction.decideRest(Result.TEMPORARY, reply, transaction.scopeOfLoss(), false));
  }

  /**
   * An answer is missing, or is none to what was asked. A server that swallows answers to commands
   * in one flight makes later ones look like those to earlier commands: so what was taken for a
   * refusal of a recipient may not have been one, and is not final.
   */
  @Override
  public void outOfSync(SmtpClientStepBuilder turn, String why) {
    boolean isPipelined = turn.state().offered().hasPipelining() && !transaction.isInDoubt();
    lost(turn, isPipelined ? transaction.undecided() : transaction, why, false);
  }

  /** It is we who cannot send the message. */
  @Override
  public void unreadable(SmtpClientStepBuilder turn, String why) {
    RemoteReply reply =
        new RemoteReply(0, "4.3.0", "the message could not be read from local storage: " + why);
    close(turn, transaction.decideRest(Result.TEMPORARY, reply, Scope.MESSAGE, false));
  }

  private static void close(SmtpClientStepBuilder turn, SmtpClientTransaction decided) {
    turn.start(new SmtpClientEffect.Finished(decided.decided(), false));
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

  private static String name(PendingReply due) {
    return due.verb() == Verb.END || due.verb() == Verb.LONE_DOT
        ? "the message"
        : due.verb().toString();
  }
}
