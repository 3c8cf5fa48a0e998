package dev.staffetta.mailbox;

import dev.staffetta.journal.StoreExtension;
import dev.staffetta.memory.MemoryBudget;
import dev.staffetta.memory.MemoryUse;
import dev.staffetta.model.MailboxId;
import dev.staffetta.ports.Mailboxes.Appended;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.EntityRequest;
import dev.staffetta.sharding.EntitySharding;
import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.NodeCall;
import dev.staffetta.sharding.NodeService;
import dev.staffetta.store.Store;
import dev.staffetta.store.content.ContentTail;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends a large message in one log entry with its last chunks. They go to the partition's leader
 * on Artery's connection for large messages, so that they delay no entity commands, and are passed
 * to the mailbox there. Thread-safe.
 *
 * <p>There is one attempt. If it does not succeed, for whatever reason, the caller finishes the
 * upload and sends an ordinary command, which the mailbox may recognize as a retry.
 */
public final class LargeAppends {
  private static final Logger log = LoggerFactory.getLogger(LargeAppends.class);

  /** Its actor is listed under {@code large-message-destinations} in {@code application.conf}. */
  public static final NodeCall<Request> CALL = new NodeCall<>("large-appends", Request.class);

  /** Fits into a frame between nodes. Only a tail with a very long summary needs more. */
  private static final int MAX_BYTES = 1_010_000;

  /** A {@link MailboxCommand.Append} with the tail of a content that belongs in a partition. */
  record Request(
      MailboxId mailbox,
      int partition,
      ContentTail tail,
      Set<String> flags,
      Instant internalDate,
      long replaced,
      ActorRef<EntityReply<Appended>> replyTo)
      implements EntityRequest<Appended> {
    MailboxCommand toCommand(ActorRef<EntityReply<Appended>> leader) {
      return new MailboxCommand.Append(
          tail.id(),
          tail.size(),
          Optional.empty(),
          Optional.of(tail.last()),
          flags,
          internalDate,
          replaced,
          leader);
    }
  }

  private final EntitySharding shards;
  private final Duration timeout;
  private final Store store;
  private final NodeService<Request> service;

  LargeAppends(EntitySharding shards, EntitySharding.Timeouts timeouts) {
    this.shards = shards;
    // Giving up sends the chunks again, which would add to an overload.
    this.timeout = timeouts.attempt().multipliedBy(3);
    this.store = StoreExtension.of(shards.system()).store();
    this.service = new NodeService<>(shards.system(), CALL);
    service.serve(request -> handle(request).thenAccept(request.replyTo()::tell));
  }

  /** Never fails; empty if the message may not have been appended. */
  CompletionStage<Optional<Appended>> tryAppend(
      int partition, ContentTail tail, Function<ActorRef<EntityReply<Appended>>, Request> request) {
    if (!shards.upgrade().isOpen(Feature.BATCHED_REQUESTS)
        || tail.weightInBytes() + tail.summary().toBytes().length > MAX_BYTES) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    CompletionStage<EntityReply<Appended>> pending =
        store.leads(partition)
            ? handle(request.apply(shards.system().ignoreRef()))
            : service.askLeader(partition, request, timeout);
    return pending
        .thenApply(reply -> Optional.of(reply.orElseThrow()))
        .exceptionally(
            failure -> {
              log.debug("A large message is uploaded before its event instead", failure);
              return Optional.empty();
            });
  }

  private CompletionStage<EntityReply<Appended>> handle(Request request) {
    MemoryBudget budget = MemoryBudget.node();
    int bytes = request.tail().weightInBytes();
    if (!store.leads(request.partition()) || !budget.hasRoomFor(bytes)) {
      return CompletableFuture.completedStage(EntityReply.unavailable());
    }
    budget.charge(MemoryUse.BUFFERS, bytes);
    return appendIfWritable(request)
        .exceptionally(failure -> EntityReply.unavailable())
        .whenComplete((reply, failure) -> budget.charge(MemoryUse.BUFFERS, -bytes));
  }

  /** A stored content must not be overwritten, and a write that fails would stop the mailbox. */
  private CompletionStage<EntityReply<Appended>> appendIfWritable(Request request) {
    return store
        .barrierOncePerTerm(request.partition())
        .thenCompose(passed -> store.read(request.partition(), request.tail()::isWritable))
        .thenCompose(
            isWritable ->
                isWritable
                    ? append(request)
                    : CompletableFuture.completedStage(EntityReply.unavailable()));
  }

  /**
   * Other recipients rely on the content, but a mailbox writes none for a retry, and a split may
   * have just moved it to another partition.
   */
  private CompletionStage<EntityReply<Appended>> append(Request request) {
    return shards
        .askOnce(
            shards.entity(ShardedMailboxes.TYPE, request.mailbox().toString()),
            request::toCommand,
            timeout)
        .thenCompose(
            reply ->
                store
                    .read(request.partition(), request.tail()::isStored)
                    .thenApply(isStored -> isStored ? reply : EntityReply.unavailable()));
  }
}
