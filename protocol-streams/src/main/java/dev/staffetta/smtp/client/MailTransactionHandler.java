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

  /** Starts sending a message, after checking it against the server's limits. */
  static void begin(SmtpClientStepBuilder step, OutboundMessage mail) {
    EhloExtensions offered = step.state().offered();
    if (mail.isProbe() || !ServerLimitChecker.needsScan(mail, offered)) {
      checkLimitsAndBegin(step, mail, ContentScanResult.ASCII);
      return;
    }
    step.expect(new MailTransactionHandler(SmtpClientTransaction.of(mail)));
    step.ask(
        new SmtpClientEffect.Scan(mail, !offered.hasEightBit()),
        (t, scanned) -> {
          if (t.state().reading() instanceof MailTransactionHandler) {
            checkLimitsAndBegin(t, scanned.mail(), scanned.content());
          }
        },
        (t, refusal) -> t.state().reading().unreadable(t, refusal.getMessage()));
  }

  private static void checkLimitsAndBegin(
      SmtpClientStepBuilder step, OutboundMessage mail, ContentScanResult content) {
    SmtpClientTransaction transaction = ServerLimitChecker.check(step.state(), mail, content);
    if (transaction.isDecided()) {
      step.finished(transaction);
    } else {
      begin(step, transaction);
    }
  }

  private static void begin(SmtpClientStepBuilder step, SmtpClientTransaction transaction) {
    if (!step.state().needsReset()) {
      sendMailFrom(step, transaction, new StringBuilder(), new ArrayList<>());
      return;
    }
    StringBuilder text = new StringBuilder(SmtpCommandWriter.RSET);
    List<PendingReply> pending = new ArrayList<>(List.of(PendingReply.of(Verb.RSET)));
    if (step.state().offered().hasPipelining()) {
      sendMailFrom(step, transaction, text, pending);
    } else {
      sendCommands(step, transaction, text, pending);
    }
  }

  private static void sendMailFrom(
      SmtpClientStepBuilder step,
      SmtpClientTransaction transaction,
      StringBuilder text,
      List<PendingReply> pending) {
    text.append(SmtpCommandWriter.mail(transaction.mail(), step.state().offered()));
    pending.add(PendingReply.of(Verb.MAIL));
    if (step.state().offered().hasPipelining()) {
      sendRecipients(step, transaction, text, pending);
    } else {
      sendCommands(step, transaction, text, pending);
    }
  }

  private static void sendRecipients(
      SmtpClientStepBuilder step,
      SmtpClientTransaction transaction,
      StringBuilder text,
      List<PendingReply> pending) {
    EhloExtensions offered = step.state().offered();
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
        pending.add(new PendingReply(Verb.RCPT, next));
        isFull = !isPipelined || text.length() >= MAX_PIPELINED_OCTETS;
      }
      next++;
    }
    if (pending.isEmpty()) {
      sendContent(
          step, transaction.withRcptSent(next)); // All remaining recipients already have outcomes.
      return;
    }
    if (isPipelined
        && next == transaction.size()
        && !isFull
        && !offered.hasChunking()
        && !transaction.mail().isProbe()) {
      text.append(SmtpCommandWriter.DATA);
      pending.add(PendingReply.of(Verb.DATA));
    }
    sendCommands(step, transaction.withRcptSent(next), text, pending);
  }

  private static void sendCommands(
      SmtpClientStepBuilder step,
      SmtpClientTransaction transaction,
      StringBuilder text,
      List<PendingReply> pending) {
    step.sendCommands(text.toString());
    step.state(step.state().needingReset(true));
    step.expect(new MailTransactionHandler(transaction.withPending(pending)));
  }

  @Override
  public void on(SmtpClientStepBuilder step, ServerReply reply) {
    if (transaction.due().isEmpty()) {
      SmtpClientInputHandler.super.on(step, reply);
      return;
    }
    PendingReply pending = transaction.due().get(0);
    if (reply.code() == ServerReply.CLOSING) {
      close(
          step,
          transaction.decideRest(
              Result.TEMPORARY, reply.remote(), transaction.scopeOfLoss(), false));
    } else if (reply.isIntermediate() != (pending.verb() == Verb.DATA && reply.code() < 400)) {
      outOfSync(step, "the server replied " + reply.code() + " to " + name(pending));
    } else {
      onExpectedReply(step, pending, transaction.afterReply(), reply);
    }
  }

  private static void onExpectedReply(
      SmtpClientStepBuilder step,
      PendingReply pending,
      SmtpClientTransaction after,
      ServerReply reply) {
    switch (pending.verb()) {
      case RSET -> onResetReply(step, after, reply);
      case MAIL ->
          proceed(
              step,
              reply.isPositive()
                  ? after
                  : after.decideRest(result(reply), reply.remote(), Scope.MESSAGE, false));
      case RCPT -> proceed(step, applyRcptReply(after, pending.recipient(), reply));
      case DATA -> onDataReply(step, after, reply);
      case END -> {
        step.state(step.state().needingReset(false));
        proceed(step, applyEndOfDataReply(step, after, pending.recipient(), reply));
      }
      case LONE_DOT -> proceed(step, after);
    }
  }

  private static void onResetReply(
      SmtpClientStepBuilder step, SmtpClientTransaction transaction, ServerReply reply) {
    if (!reply.isPositive()) {
      close(
          step,
          transaction.decideRest(
              Result.TEMPORARY, reply.remote().asTemporary(), Scope.CONNECTION, false));
    } else if (transaction.due().isEmpty()) {
      sendMailFrom(step, transaction, new StringBuilder(), new ArrayList<>());
    } else {
      proceed(step, transaction);
    }
  }

  private static SmtpClientTransaction applyRcptReply(
      SmtpClientTransaction transaction, int index, ServerReply reply) {
    SmtpClientTransaction answered = transaction.withRcptAnswered(index + 1);
    if (reply.isPositive()) {
      return answered;
    }
    // RFC 5321 4.5.3.1.10: 552 was the code for too many recipients, and still stands for 452.
    boolean isTooManyRecipients = reply.code() == 552;
    return answered.decide(
        index,
        isTooManyRecipients ? Result.TEMPORARY : result(reply),
        isTooManyRecipients ? reply.remote().asTemporary() : reply.remote(),
        Scope.RECIPIENT,
        false);
  }

  private static void onDataReply(
      SmtpClientStepBuilder step, SmtpClientTransaction transaction, ServerReply reply) {
    List<Integer> accepted = transaction.accepted();
    if (!reply.isIntermediate()) {
      proceed(step, transaction.decideRest(result(reply), reply.remote(), Scope.MESSAGE, false));
    } else if (accepted.isEmpty()) {
      // RFC 2920 3.1: the server accepted DATA although it rejected every recipient.
      step.sendCommands(SmtpCommandWriter.LONE_DOT);
      step.expect(
          new MailTransactionHandler(
              transaction.withPending(List.of(PendingReply.of(Verb.LONE_DOT)))));
    } else {
      step.emit(new SmtpClientOutput.DataContent(transaction.mail()));
      step.expect(
          new MailTransactionHandler(transaction.withPending(endOfDataReplies(step, accepted))));
    }
  }

  private static void sendContent(SmtpClientStepBuilder step, SmtpClientTransaction transaction) {
    if (transaction.mail().isProbe()) {
      RemoteReply accepted = new RemoteReply(250, "2.1.5", "the recipient is accepted");
      step.finished(transaction.decideRest(Result.DELIVERED, accepted, Scope.RECIPIENT, false));
      return;
    }
    if (!step.state().offered().hasChunking()) {
      sendCommands(
          step,
          transaction,
          new StringBuilder(SmtpCommandWriter.DATA),
          List.of(PendingReply.of(Verb.DATA)));
      return;
    }
    step.sendCommands(SmtpCommandWriter.lastChunk(transaction.mail().size()));
    step.emit(new SmtpClientOutput.BdatContent(transaction.mail()));
    step.expect(
        new MailTransactionHandler(
            transaction.withPending(endOfDataReplies(step, transaction.accepted()))));
  }

  /** The replies expected after the message: in LMTP, one per accepted recipient (RFC 2033 4.2). */
  private static List<PendingReply> endOfDataReplies(
      SmtpClientStepBuilder step, List<Integer> accepted) {
    return step.rules().isLmtp()
        ? accepted.stream().map(index -> new PendingReply(Verb.END, index)).toList()
        : List.of(PendingReply.of(Verb.END));
  }

  private static SmtpClientTransaction applyEndOfDataReply(
      SmtpClientStepBuilder step,
      SmtpClientTransaction transaction,
      int recipient,
      ServerReply reply) {
    boolean isReported = reply.isPositive() && step.state().offered().hasDsn();
    return recipient == PendingReply.ALL
        ? transaction.decideRest(result(reply), reply.remote(), Scope.MESSAGE, isReported)
        : transaction.decide(recipient, result(reply), reply.remote(), Scope.RECIPIENT, isReported);
  }

  /** Waits for the pending replies or, if there are none, sends the next command or finishes. */
  private static void proceed(SmtpClientStepBuilder step, SmtpClientTransaction transaction) {
    if (!transaction.due().isEmpty()) {
      step.expect(new MailTransactionHandler(transaction));
    } else if (transaction.isDecided()) {
      step.finished(transaction);
    } else if (transaction.named() < transaction.size()) {
      sendRecipients(step, transaction, new StringBuilder(), new ArrayList<>());
    } else {
      sendContent(step, transaction);
    }
  }

  /**
   * Handles a reply that arrives before the end of the message. A rejection stands. The connection
   * is closed, since the rest of the message would be wasted or read as commands.
   */
  @Override
  public void interrupted(SmtpClientStepBuilder step, ServerReply reply) {
    if (reply.code() == ServerReply.CLOSING) {
      close(
          step, transaction.decideRest(Result.TEMPORARY, reply.remote(), Scope.CONNECTION, false));
    } else if (reply.isPositive() || reply.isIntermediate()) {
      lost(
          step,
          transaction,
          "the server replied " + reply.code() + " before the end of the message",
          true);
    } else {
      close(step, transaction.decideRest(result(reply), reply.remote(), Scope.MESSAGE, false));
    }
  }

  @Override
  public void end(SmtpClientStepBuilder step, CloseReason end) {
    lost(step, transaction, end.why(), end.isInBody());
  }

  /** Gives the remaining recipients temporary failures after the connection was lost. */
  static void lost(
      SmtpClientStepBuilder step,
      SmtpClientTransaction transaction,
      String reason,
      boolean isInBody) {
    boolean isInDoubt = transaction.isInDoubt() && !isInBody;
    String text =
        isInDoubt ? "the outcome is unknown: the whole message was sent, then " + reason : reason;
    RemoteReply reply = new RemoteReply(0, "4.4.2", text);
    close(
        step,
        isInDoubt
            ? transaction.markRestInDoubt(reply)
            : transaction.decideRest(Result.TEMPORARY, reply, transaction.scopeOfLoss(), false));
  }

  /**
   * Handles a missing or mismatched reply. If a server drops replies to pipelined commands, later
   * replies are matched to earlier commands, so an apparent recipient rejection may be wrong and is
   * not treated as final.
   */
  @Override
  public void outOfSync(SmtpClientStepBuilder step, String reason) {
    boolean isPipelined = step.state().offered().hasPipelining() && !transaction.isInDoubt();
    lost(step, isPipelined ? transaction.undecided() : transaction, reason, false);
  }

  /** Handles a local failure to read the message. */
  @Override
  public void unreadable(SmtpClientStepBuilder step, String reason) {
    RemoteReply reply =
        new RemoteReply(0, "4.3.0", "the message could not be read from local storage: " + reason);
    close(step, transaction.decideRest(Result.TEMPORARY, reply, Scope.MESSAGE, false));
  }

  private static void close(SmtpClientStepBuilder step, SmtpClientTransaction decided) {
    step.start(new SmtpClientEffect.Finished(decided.decided(), false));
    step.close();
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

  private static String name(PendingReply pending) {
    return pending.verb() == Verb.END || pending.verb() == Verb.LONE_DOT
        ? "the message"
        : pending.verb().toString();
  }
}
