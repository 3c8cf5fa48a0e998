package dev.staffetta.store.fileerasure;

import dev.staffetta.async.Stages;
import dev.staffetta.store.Store;
import dev.staffetta.store.api.ErasureSchedule;
import dev.staffetta.store.identity.GroupDirectories;
import dev.staffetta.store.jobs.Job;
import dev.staffetta.store.proto.ErasureMark;
import dev.staffetta.store.proto.NodeErasure;
import dev.staffetta.store.replica.ErasureWait;
import dev.staffetta.store.replica.ReplicaEraser;
import dev.staffetta.store.throttle.Throttle;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cleans this node's replicas and search index, and reports up to when its files are clean. Used by
 * one thread, which may block.
 */
final class NodeEraser {
  private static final Logger log = LoggerFactory.getLogger(NodeEraser.class);

  private final Store store;
  private final ErasureSources sources;
  private final ErasureSchedule schedule;
  private final RoundScheduler rounds;
  private final ErasureReportStore reports;
  private final Throttle throttle;
  private final long startedNanos = System.nanoTime();
  private final Map<Integer, LocalReplica> replicas = new HashMap<>();

  private Optional<IndexPass> indexPass = Optional.empty();
  private final Backoff indexBackoff = new Backoff();

  private record IndexPass(long purgedBefore, CompletableFuture<Void> done) {}

  /** A partition of which this node may have files, and what was last found there. */
  private static final class LocalReplica {
    final int partition;
    final ReplicaEraser eraser;
    final Backoff backoff = new Backoff();
    long request;
    ErasureMark mark = ErasureMark.getDefaultInstance();
    ReplicaEraser.Progress progress = new ReplicaEraser.Progress(0, false, Optional.empty());

    LocalReplica(int partition, ReplicaEraser eraser) {
      this.partition = partition;
      this.eraser = eraser;
    }
  }

  NodeEraser(
      Store store,
      ErasureSources sources,
      ErasureSchedule schedule,
      RoundScheduler rounds,
      ErasureReportStore reports,
      Throttle throttle) {
    this.store = store;
    this.sources = sources;
    this.schedule = schedule;
    this.rounds = rounds;
    this.reports = reports;
    this.throttle = throttle;
  }

  /** Takes one step in each replica, and returns whether the next turn should follow at once. */
  boolean turn() throws IOException {
    List<LocalReplica> local = localReplicas();
    local.forEach(this::readKeys);
    long request = lastRequest(local);
    if (request == 0 && System.nanoTime() - startedNanos < schedule.startDelay().toNanos()) {
      return false;
    }
    NodeErasure.Builder report = reports.own().toBuilder().setRequest(request);
    if (store.isPaused(Job.FILE_ERASURE)) {
      publish(report, List.of(ErasureWait.blocked("job " + Job.FILE_ERASURE + " is paused")));
      return false;
    }
    boolean hasWorked = false;
    List<ErasureWait> waits = new ArrayList<>();
    for (LocalReplica replica : local) {
      hasWorked |= step(replica, reports.known().getErasedBefore());
      waitOf(replica).ifPresent(wait -> waits.add(wait.inPartition(replica.partition)));
    }
    eraseIndex(report, local).ifPresent(waits::add);
    setErasedBefore(report, local).ifPresent(waits::add);
    publish(report, waits);
    return hasWorked;
  }

  /** A node without replicas learns of requests only from partition 0. */
  private long lastRequest(List<LocalReplica> local) {
    return local.stream()
        .mapToLong(replica -> replica.request)
        .max()
        .orElseGet(() -> reports.recent().getRequest());
  }

  /** The time does not advance while the node keeps files that belong to no replica. */
  private Optional<ErasureWait> setErasedBefore(
      NodeErasure.Builder report, List<LocalReplica> local) throws IOException {
    GroupDirectories directories = store.replicas().replacer().directories();
    if (!directories.setAsideReplicas().isEmpty()) {
      return Optional.of(ErasureWait.blocked("delete the replicas in " + directories.setAside()));
    }
    long reached =
        local.stream()
            .mapToLong(replica -> replica.progress.erasedBefore())
            .reduce(report.getIndexErasedBefore(), Math::min);
    if (reached > report.getErasedBefore()
        && replicas.values().stream().anyMatch(replica -> replica.eraser.hasSalvagedVolumes())) {
      return Optional.of(ErasureWait.working("the volumes of a removed replica are still kept"));
    }
    report.setErasedBefore(reached);
    return Optional.empty();
  }

  private List<LocalReplica> localReplicas() {
    for (int partition = replicas.size(); partition < store.partitions(); partition++) {
      ReplicaEraser eraser =
          new ReplicaEraser(
              store.replicas().table(),
              partition,
              store.disks(),
              schedule,
              store.clock().earliest(),
              throttle);
      replicas.put(partition, new LocalReplica(partition, eraser));
    }
    return replicas.values().stream()
        .filter(replica -> store.hasReplica(replica.partition) || replica.eraser.hasDirectory())
        .toList();
  }

  private void readKeys(LocalReplica replica) {
    try {
      replica.request = RoundKeys.request(store.reader(replica.partition));
      ErasureMark mark = RoundKeys.mark(store.reader(replica.partition));
      if (!mark.equals(replica.mark)) {
        replica.mark = mark;
        replica.backoff.reset();
      }
    } catch (RuntimeException e) {
      log.debug("Partition {} cannot be read", replica.partition, e);
      replica.mark = ErasureMark.getDefaultInstance();
      replica.progress = failed("its replica is not running");
    }
  }

  private boolean step(LocalReplica replica, long floor) {
    if (replica.mark.getRound() == 0 || !replica.backoff.isDue()) {
      return false;
    }
    try {
      replica.progress = replica.eraser.step(replica.mark, floor);
    } catch (IOException | RuntimeException e) {
      log.debug("Partition {}: erasure will be retried", replica.partition, e);
      replica.progress = failed("retrying after: " + Stages.cause(e).getMessage());
    }
    if (replica.progress.hasWorked()) {
      replica.backoff.reset();
    } else {
      replica.backoff.postpone();
    }
    return replica.progress.hasWorked();
  }

  private static ReplicaEraser.Progress failed(String reason) {
    return new ReplicaEraser.Progress(0, false, Optional.of(ErasureWait.working(reason)));
  }

  private Optional<ErasureWait> waitOf(LocalReplica replica) {
    if (replica.request > replica.mark.getRequest() || replica.mark.getRound() == 0) {
      return rounds
          .waitingFor(replica.partition)
          .or(() -> Optional.of(ErasureWait.working("waiting for its leader")));
    }
    return replica
        .progress
        .waitingFor()
        .or(
            () ->
                Optional.of(replica.mark.getHeldBy())
                    .filter(reason -> !reason.isEmpty())
                    .map(ErasureWait::blocked));
  }

  /** The index is shared by the replicas, so it is clean up to the earliest of their marks. */
  private Optional<ErasureWait> eraseIndex(NodeErasure.Builder report, List<LocalReplica> local) {
    if (indexPass.isPresent() && indexPass.get().done().isDone()) {
      Optional<Throwable> failure =
          indexPass.get().done().handle((done, cause) -> Optional.ofNullable(cause)).join();
      if (failure.isEmpty()) {
        report.setIndexErasedBefore(
            Math.max(report.getIndexErasedBefore(), indexPass.get().purgedBefore()));
      } else if (!indexBackoff.isDue()) {
        return Optional.of(indexFailure(Stages.cause(failure.get())));
      }
    }
    long now = store.clock().earliest().millis();
    long reached = report.getIndexErasedBefore();
    long goal =
        local.stream()
            .mapToLong(replica -> replica.mark.getPurgedBefore())
            .min()
            .orElse(Math.max(now, report.getRequest()));
    boolean isRequested = reached < report.getRequest() && goal >= report.getRequest();
    boolean isDue =
        goal - reached >= schedule.rewriteInterval().toMillis()
            || (goal > reached && now - reached > schedule.garbageAge().toMillis());
    if (indexPass.filter(pass -> !pass.done().isDone()).isEmpty()) {
      if (!isRequested && !isDue) {
        indexBackoff.reset();
        return Optional.empty();
      }
      indexBackoff.postpone();
      indexPass =
          Optional.of(new IndexPass(goal, sources.eraseIndex().get().toCompletableFuture()));
    }
    return Optional.of(ErasureWait.working("rebuilding parts of the search index"));
  }

  private ErasureWait indexFailure(Throwable cause) {
    return new ErasureWait(
        "the search index cannot be rebuilt: " + cause.getMessage(),
        store.isPaused(Job.SEARCH_INDEX));
  }

  /** A node counts as blocked only once it has done all that it can. */
  private void publish(NodeErasure.Builder report, List<ErasureWait> waits) {
    Optional<ErasureWait> first = waits.stream().min(Comparator.comparing(ErasureWait::isBlocked));
    reports.publish(
        report
            .setWaitingFor(first.map(ErasureWait::text).orElse(""))
            .setIsBlocked(first.filter(ErasureWait::isBlocked).isPresent())
            .build());
  }
}
