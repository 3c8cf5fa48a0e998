package dev.staffetta.relay;

import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.smtp.client.MailTransport;
import dev.staffetta.smtp.client.OutboundMessage;
import dev.staffetta.smtp.client.RecipientOutcome;
import dev.staffetta.smtp.client.RecipientOutcome.Result;
import dev.staffetta.smtp.client.RemoteReply;
import dev.staffetta.store.content.SmallContent;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * An item that is to be sent over a connection.
 *
 * @param content empty: it has to be read
 * @param recipients that it is for, of those that wait
 */
record InFlightItem(QueueItem item, Optional<SmallContent> content, List<MailAddress> recipients) {
  InFlightItem {
    recipients = List.copyOf(recipients);
  }

  /**
   * What became of it.
   *
   * @param isLost the message is not in the store any more
   */
  record SendResult(List<RecipientOutcome> outcomes, boolean isLost) {}

  /** The same, for these only. */
  InFlightItem forRecipients(List<MailAddress> those) {
    return new InFlightItem(item, content, those);
  }

  /** Reads it, and sends it; never fails. */
  CompletionStage<SendResult> send(
      ContentStore contents,
      AccountId owner,
      MailTransport.Channel over,
      ClassicActorSystemProvider system) {
    AtomicBoolean isLost = new AtomicBoolean();
    return outgoing(contents, owner, system, isLost)
        .thenCompose(over::send)
        .handle((outcomes, failure) -> answered(outcomes, failure, isLost.get()));
  }

  private SendResult answered(List<RecipientOutcome> outcomes, Throwable failure, boolean isLost) {
    if (failure != null) {
      return MissingContentPolicy.isLost(failure)
          ? new SendResult(MissingContentPolicy.outcomes(recipients), true)
          : new SendResult(unreadable(failure), false);
    }
    // It is as the server said, if it took the message in spite of that.
    return isLost && outcomes.stream().noneMatch(o -> o.result() == Result.DELIVERED)
        ? new SendResult(MissingContentPolicy.outcomes(recipients), true)
        : new SendResult(outcomes, false);
  }

  /** A small message is read in one piece: as a stream it would cost more than its sending. */
  private CompletionStage<OutboundMessage> outgoing(
      ContentStore contents,
      AccountId owner,
      ClassicActorSystemProvider system,
      AtomicBoolean isLost) {
    if (content.isPresent()) {
      return CompletableFuture.completedStage(
          outgoing(content.get().summary(), content.get().bytes()));
    }
    CompletionStage<MessageSummary> summary =
        contents.summaries(owner, List.of(item.content())).thenApply(all -> all.get(0));
    return item.size() > ContentStore.MAX_SMALL_BYTES
        ? summary.thenCompose(
            known ->
                known.headerSize() > ContentStore.MAX_SMALL_BYTES
                    ? withLongHeader(contents, owner, known, system, isLost)
                    : streamed(contents, owner, known, isLost))
        : summary.thenCombine(
            contents.readSmall(owner, item.content(), 0, ContentStore.MAX_SMALL_BYTES),
            this::outgoing);
  }

  private OutboundMessage outgoing(MessageSummary summary, ByteString whole) {
    int headerSize = (int) Math.min(summary.headerSize(), whole.size());
    ByteString header = whole.take(headerSize);
    ByteString sent = OutboundHeaderFolder.fold(header);
    return new OutboundMessage(
        item.mail().reversePath(),
        recipients,
        item.mail().options(),
        summary.shifted(sent.size() - headerSize),
        sent.size() == headerSize ? whole : sent.concat(whole.drop(headerSize)));
  }

  private CompletionStage<OutboundMessage> streamed(
      ContentStore contents, AccountId owner, MessageSummary summary, AtomicBoolean isLost) {
    int headerSize = (int) summary.headerSize();
    return contents
        .readSmall(owner, item.content(), 0, headerSize)
        .thenApply(header -> OutboundHeaderFolder.fold(header))
        .thenApply(
            header ->
                streamed(
                    item.size() + header.size() - headerSize,
                    summary.shifted(header.size() - headerSize),
                    Source.single(header).concat(rest(contents, owner, headerSize, isLost))));
  }

  /** The header is read twice: before it is sent its size has to be known. */
  private CompletionStage<OutboundMessage> withLongHeader(
      ContentStore contents,
      AccountId owner,
      MessageSummary summary,
      ClassicActorSystemProvider system,
      AtomicBoolean isLost) {
    long headerSize = summary.headerSize();
    Source<ByteString, NotUsed> header =
        OutboundHeaderFolder.fold(contents.read(owner, item.content(), 0, headerSize));
    return header
        .runFold(-headerSize, (more, piece) -> more + piece.size(), system)
        .thenApply(
            more ->
                streamed(
                    item.size() + more,
                    summary.shifted(Math.toIntExact(more)),
                    header.concat(rest(contents, owner, headerSize, isLost))));
  }

  private OutboundMessage streamed(
      long size, MessageSummary summary, Source<ByteString, NotUsed> bytes) {
    return new OutboundMessage(
        item.mail().reversePath(), recipients, item.mail().options(), size, summary, bytes);
  }

  private Source<ByteString, NotUsed> rest(
      ContentStore contents, AccountId owner, long from, AtomicBoolean isLost) {
    return contents
        .read(owner, item.content(), from, item.size() - from)
        .mapError(
            new PFBuilder<Throwable, Throwable>()
                .matchAny(
                    failure -> {
                      isLost.compareAndSet(false, MissingContentPolicy.isLost(failure));
                      return failure;
                    })
                .build());
  }

  /** Its content could not be read now. */
  private List<RecipientOutcome> unreadable(Throwable failure) {
    RemoteReply reply = new RemoteReply(0, "4.3.0", "the message could not be read: " + failure);
    return recipients.stream()
        .map(
            recipient ->
                new RecipientOutcome(
                    recipient, Result.TEMPORARY, reply, RecipientOutcome.Scope.MESSAGE, false))
        .toList();
  }
}
