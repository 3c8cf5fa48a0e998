package dev.staffetta.store;

import static dev.staffetta.store.StoreCluster.soon;
import static dev.staffetta.store.TestStores.await;
import static dev.staffetta.store.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import dev.staffetta.store.api.PartitionStatus.Verification;
import dev.staffetta.store.identity.StoreIdentity;
import dev.staffetta.store.jobs.Job;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.store.proto.Answer;
import dev.staffetta.store.proto.Answers;
import dev.staffetta.store.proto.Batch;
import dev.staffetta.store.proto.Change;
import dev.staffetta.store.proto.CompressedValue;
import dev.staffetta.store.proto.LogEntry;
import dev.staffetta.store.proto.Requirement;
import dev.staffetta.store.proto.Split;
import dev.staffetta.store.proto.Staged;
import dev.staffetta.store.replica.ReplicaTestAccess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What cannot be applied stops one batch if all replicas have the damage, and else one replica. */
class RejectedBatchTest {
  private static final byte[] COUNTER = bytes("counter");
  private static final byte[] OTHER = bytes("other");
  private static final byte[] TOO_SHORT = {1};

  @TempDir Path directory;

  @Test
  void anInvalidBatchIsRejectedAndItsNeighboursAreApplied() throws Exception {
    ByteString id = ByteString.copyFrom(new byte[16]);
    List<Batch.Builder> invalid =
        List.of(
            Batch.newBuilder()
                .addRequirements(Requirement.newBuilder().setKind(Requirement.Kind.NONE_BEGINS)),
            Batch.newBuilder().setStaged(Staged.newBuilder().setId(id).setPieces(-1)),
            Batch.newBuilder().setStaged(Staged.newBuilder().setId(id).setPieces(1)),
            put(StoreKeys.share(), TOO_SHORT).toProto().toBuilder(),
            put(StoreKeys.verificationRequest(), TOO_SHORT).toProto().toBuilder(),
            Batch.newBuilder()
                .addChanges(
                    Change.newBuilder()
                        .setKey(ByteString.copyFrom(new byte[100]))
                        .setCompressed(CompressedValue.getDefaultInstance())));
    try (Store store = TestStores.at(directory, "partitions = 1").open()) {
      await(store.write(0, put(StoreKeys.staged(id.toByteArray(), 0), new byte[] {-1})));
      for (Batch.Builder batch : invalid) {
        Batch neighbour = add(COUNTER, 1).toProto();
        assertThat(
                append(
                    store, entry().addBatches(neighbour).addBatches(batch).addBatches(neighbour)))
            .as("%s", batch)
            .map(answer -> !answer.getRejection().isEmpty())
            .containsExactly(false, true, false);
      }
      Staged endless = Staged.newBuilder().setId(id).setPieces(Integer.MAX_VALUE).build();
      assertThat(append(store, entry().addBatches(Batch.newBuilder().setStaged(endless))))
          .map(Answer::getLost)
          .containsExactly(true);
    }
    try (Store store = TestStores.at(directory, "partitions = 1").open()) {
      assertThat(counter(store)).contains(2L * invalid.size());
    }
  }

  @Test
  void anEntryThatCannotBeDecodedOrSplitsNothingIsSkipped() throws Exception {
    try (Store store = TestStores.at(directory, "partitions = 1").open()) {
      await(ReplicaTestAccess.append(store, 0, new byte[] {-1, -1}));
      append(store, entry().clearFormat().addBatches(add(COUNTER, 100).toProto()));
      append(store, entry().setFormat(3).setSplit(Split.newBuilder().setPartitions(2)));

      await(store.write(0, add(COUNTER, 1)));
      assertThat(counter(store)).contains(1L);
      assertThat(store.partitions()).isOne();
    }
  }

  /** Rejecting it would make a replica differ from those of the previous release. */
  @Test
  void aCounterThatOverflowsWrapsAround() {
    try (Store store = TestStores.at(directory, "partitions = 1").open()) {
      await(store.write(0, add(COUNTER, Long.MAX_VALUE)));
      await(store.write(0, add(COUNTER, 1)));
      assertThat(counter(store)).contains(Long.MIN_VALUE);
    }
  }

  @Test
  void anEntryOfALaterReleaseStillStopsTheReplica() {
    CompletableFuture<String> failure = new CompletableFuture<>();
    try (Store store =
        TestStores.at(directory, "partitions = 1").listener(failure::complete).open()) {
      ReplicaTestAccess.append(store, 0, entry().setFormat(99).build().toByteArray());
      assertThat(await(failure)).contains("has stopped");
    }
  }

  @Tag("release")
  @Test
  void aLeaderOrFollowerWhoseOwnCounterIsDamagedNeverDivergesAndIsRebuilt() {
    try (StoreCluster cluster = threeNodes()) {
      await(cluster.node(1).writeAtLeader(0, add(COUNTER, 1)));
      long expected = 1;
      for (boolean damagesLeader : List.of(true, false)) {
        cluster.all().forEach(store -> soon().ignoreExceptions().until(() -> catchUp(store)));
        Store leader = cluster.leader(0);
        Store damaged =
            damagesLeader
                ? leader
                : cluster.all().stream().filter(store -> store != leader).findFirst().orElseThrow();
        TestStores.damageHere(damaged, COUNTER, TOO_SHORT);

        // Its writer may not learn the outcome, but the entry is committed.
        leader.write(0, add(COUNTER, 1));

        Optional<Long> sum = Optional.of(++expected);
        for (Store store : cluster.all()) {
          soon().ignoreExceptions().until(() -> counter(store).equals(sum));
        }
        soon().until(() -> cluster.all().stream().allMatch(store -> store.hasVotingReplica(0)));
        assertThatReplicasAgree(cluster);
      }
    }
  }

  @Tag("release")
  @Test
  void aQuorumRejectsTogetherAndAReplicaThatWasDownFollowsWithoutARebuild() throws Exception {
    try (StoreCluster cluster = threeNodes()) {
      Store leader = cluster.leader(0);
      // The request for a comparison would add log entries.
      for (Store store : cluster.all()) {
        store.finalizeDirectory(StoreIdentity.SUPPORTED_LEVEL);
        await(store.jobs().setPaused(Job.SCRUB, true));
      }
      await(leader.write(0, put(COUNTER, TOO_SHORT)));
      int absent = cluster.number(leader) % 3 + 1;
      cluster.stop(absent);

      for (int i = 0; i < 3; i++) {
        assertThatThrownBy(() -> await(leader.write(0, add(COUNTER, 1))))
            .hasMessageContaining("a stored counter is damaged");
      }
      await(leader.write(0, put(COUNTER, Longs.toByteArray(5))));
      assertThatThrownBy(() -> await(leader.write(0, put(StoreKeys.share(), TOO_SHORT))))
          .hasMessageContaining("the batch is invalid");
      await(leader.write(0, put(OTHER, OTHER)));

      long last = leader.appliedIndex(0);
      Store returned = cluster.open(absent);
      soon().ignoreExceptions().until(() -> returned.reader(0).get(OTHER).isPresent());
      assertThat(counter(returned)).contains(5L);
      assertThat(returned.appliedIndex(0))
          .as("the peers have not changed")
          .isLessThanOrEqualTo(last + 1);
      assertThatReplicasAgree(cluster);
    }
  }

  @Tag("release")
  @Test
  void aReplicaThatAppliesWhatAQuorumRejectedInItsAbsenceIsComparedAndRebuilt() {
    try (StoreCluster cluster = threeNodes()) {
      Store leader = cluster.leader(0);
      int absent = cluster.number(leader) % 3 + 1;
      cluster.stop(absent);
      cluster.all().forEach(store -> TestStores.damageHere(store, COUNTER, TOO_SHORT));
      assertThatThrownBy(() -> await(leader.write(0, add(COUNTER, 1))))
          .hasMessageContaining("a stored counter is damaged");

      Store returned = cluster.open(absent);
      returned.replicas().updateNodeAddresses(cluster.peers(1, 2, 3));

      soon()
          .atMost(Duration.ofMinutes(2))
          .ignoreExceptions()
          .untilAsserted(() -> assertThat(returned.reader(0).get(COUNTER)).contains(TOO_SHORT));
    }
  }

  private StoreCluster threeNodes() {
    StoreCluster cluster =
        StoreCluster.of(3, directory, "partitions = 1", "raft.election-timeout = 2s");
    cluster.all().forEach(store -> store.replicas().updateNodeAddresses(cluster.peers(1, 2, 3)));
    return cluster;
  }

  private static boolean catchUp(Store store) {
    await(store.barrier(0));
    return true;
  }

  private static void assertThatReplicasAgree(StoreCluster cluster) {
    long round = await(cluster.leader(0).replicas().requestVerification(0));
    for (Store store : cluster.all()) {
      Verification result = TestStores.awaitVerified(store, round);
      assertThat(result.isCompared() && !result.differs()).as("%s", result).isTrue();
    }
  }

  private static LogEntry.Builder entry() {
    return LogEntry.newBuilder().setFormat(2);
  }

  private static List<Answer> append(Store store, LogEntry.Builder entry) throws Exception {
    return Answers.parseFrom(await(ReplicaTestAccess.append(store, 0, entry.build().toByteArray())))
        .getAnswersList();
  }

  private static WriteBatch put(byte[] key, byte[] value) {
    return WriteBatch.uncheckedBuilder().put(key, value).build();
  }

  private static WriteBatch add(byte[] key, long number) {
    return WriteBatch.uncheckedBuilder().add(key, number).build();
  }

  private static Optional<Long> counter(Store store) {
    return store.reader(0).get(COUNTER).map(Longs::fromByteArray);
  }
}
