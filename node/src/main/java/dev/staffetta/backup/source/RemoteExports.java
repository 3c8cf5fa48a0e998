package dev.staffetta.backup.source;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.staffetta.backup.format.Protos;
import dev.staffetta.backup.proto.RecordsReply;
import dev.staffetta.backup.proto.RecordsRequest;
import dev.staffetta.membership.ClusterMembership;
import dev.staffetta.model.Refusal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.pattern.Patterns;

/**
 * Exports partitions of which this node has no replica, by asking a node that has one. Requests and
 * replies travel as bytes; an empty reply is a refusal. Thread-safe.
 */
final class RemoteExports {
  private static final String ACTOR = "backup-exports";
  private static final Duration TIMEOUT = Duration.ofSeconds(12);

  private final ClusterMembership membership;

  /** Also starts to serve other nodes. */
  RemoteExports(ActorSystem<?> typed, LocalExports local, Executor blockingExecutor) {
    this.membership = ClusterMembership.of(typed);
    membership.runInEach(
        member ->
            ((ExtendedActorSystem) member.classicSystem())
                .systemActorOf(
                    Props.create(Server.class, () -> new Server(local, blockingExecutor)), ACTOR));
  }

  /** See {@link BackupSource#records}. */
  RecordsReply next(RecordsRequest request) {

    for (Member member : membership.state().getMembers()) {
      String node = member.address().toString();
      boolean isCandidate =
          request.getNode().isEmpty()
              ? !membership.state().getUnreachable().contains(member)
              : request.getNode().equals(node);
      byte[] reply = isCandidate ? ask(node, request) : new byte[0];
      if (reply.length > 0) {
        return Protos.parse(RecordsReply.parser(), UnsafeByteOperations.unsafeWrap(reply))
            .toBuilder()
            .setNode(node)
            .build();
      }
    }
    throw new Refusal(
        Refusal.Code.UNAVAILABLE, "no node can export partition " + request.getPartition());
  }

  private byte[] ask(String node, RecordsRequest request) {
    return Blocking.await(
        membership
            .call(
                member ->
                    Patterns.ask(
                        member.classicSystem().actorSelection(node + "/system/" + ACTOR),
                        request.toByteArray(),
                        TIMEOUT))
            .thenApply(byte[].class::cast)
            .exceptionally(unanswered -> new byte[0]));
  }

  /** Has no state: it hands each request to a thread that may block. */
  private static final class Server extends AbstractActor {
    private final LocalExports local;
    private final Executor blockingExecutor;

    Server(LocalExports local, Executor blockingExecutor) {
      this.local = local;
      this.blockingExecutor = blockingExecutor;
    }

    @Override
    public AbstractActor.Receive createReceive() {
      return receiveBuilder().match(byte[].class, this::serve).build();
    }

    private void serve(byte[] request) {
      ActorRef replyTo = getSender();
      var unused =
          CompletableFuture.supplyAsync(
                  () ->
                      local
                          .next(Protos.parse(RecordsRequest.parser(), ByteString.copyFrom(request)))
                          .toByteArray(),
                  blockingExecutor)
              .exceptionally(refused -> new byte[0])
              .thenAccept(reply -> replyTo.tell(reply, ActorRef.noSender()));
    }
  }
}
