package dev.staffetta.store.fileerasure;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.proto.ErasureReports;
import dev.staffetta.store.proto.NodeErasure;
import dev.staffetta.store.table.CachedRow;
import dev.staffetta.store.table.KeyCodec;
import dev.staffetta.store.table.SingleRow;
import dev.staffetta.store.table.Table;
import dev.staffetta.store.table.ValueCodec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the reports of all nodes in partition 0, where that of a node that is down can still be
 * read. Any thread may read them; one thread publishes this node's.
 */
public final class ErasureReportStore {
  public static final Table<SingleRow, ErasureReports> REPORTS =
      Table.of(
          "erasure reports",
          KeyFamily.ERASURE_REPORTS,
          KeyCodec.singleRow(),
          ValueCodec.of(ErasureReports::toByteArray, ErasureReportStore::parse));

  private static final Logger log = LoggerFactory.getLogger(ErasureReportStore.class);

  private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);
  private static final Duration FAST_REFRESH_INTERVAL = Duration.ofSeconds(5);
  private static final Duration ANY_AGE = Duration.ofDays(36_500);

  private final Store store;
  private final Supplier<CompletionStage<List<String>>> nodes;
  private final CachedRow<ErasureReports> value;

  // Used by the publishing thread.
  private Optional<NodeErasure> own = Optional.empty();
  private CompletableFuture<Void> publication = CompletableFuture.completedFuture(null);
  private Optional<NodeErasure> published = Optional.empty();
  private long publishedNanos;

  ErasureReportStore(Store store, Supplier<CompletionStage<List<String>>> nodes) {
    this.store = store;
    this.nodes = nodes;
    this.value = new CachedRow<>(store, REPORTS, ErasureReports.getDefaultInstance());
  }

  CompletionStage<ErasureReports> current() {
    return value.currentOrLastKnown();
  }

  /** What this node has last read. Does not wait. */
  ErasureReports known() {
    return value.recent(REFRESH_INTERVAL, ANY_AGE).orElse(ErasureReports.getDefaultInstance());
  }

  /** The same, read more often. */
  ErasureReports recent() {
    return value.recent(FAST_REFRESH_INTERVAL, ANY_AGE).orElse(ErasureReports.getDefaultInstance());
  }

  /** Records an operator's request, and returns its time, which is later than any earlier one's. */
  CompletionStage<Long> request() {
    // Also covers what was purged within this millisecond.
    long now = store.clock().earliest().millis() + 1;
    return value
        .change(
            reports -> begun(reports).setRequest(Math.max(now, reports.getRequest() + 1)).build())
        .thenCompose(done -> value.current())
        .thenApply(ErasureReports::getRequest);
  }

  /** This node's last report, also from before a restart. May block. */
  NodeErasure own() {
    if (own.isEmpty()) {
      own = Optional.of(of(current().toCompletableFuture().join(), store.peerAddress().node()));
    }
    return own.get();
  }

  /** Stores this node's report if it is new. Does not wait, so files are cleaned in any case. */
  void publish(NodeErasure report) {
    own = Optional.of(report);
    if (!publication.isDone()) {
      return;
    }
    boolean isStale = publication.isCompletedExceptionally() || !report.equals(stored());
    boolean mayRepeat = System.nanoTime() - publishedNanos > REFRESH_INTERVAL.toNanos();
    if (!published.equals(own)
        || publication.isCompletedExceptionally()
        || (isStale && mayRepeat)) {
      published = own;
      publishedNanos = System.nanoTime();
      publication =
          nodes
              .get()
              .thenCompose(names -> value.change(reports -> with(reports, report, names)))
              .whenComplete((done, failure) -> logFailure(Optional.ofNullable(failure)))
              .toCompletableFuture();
    }
  }

  /** Differs from what was published if partition 0 has been rolled back. */
  private NodeErasure stored() {
    return of(known(), store.peerAddress().node());
  }

  private static void logFailure(Optional<Throwable> failure) {
    failure.ifPresent(cause -> log.debug("Cannot report the progress of erasure", cause));
  }

  static NodeErasure of(ErasureReports reports, String node) {
    return reports.getNodesOrDefault(node, NodeErasure.getDefaultInstance());
  }

  /** The time that all these nodes have reached. */
  static long erasedBefore(ErasureReports reports, List<String> nodes) {
    long slowest =
        nodes.stream().mapToLong(node -> of(reports, node).getErasedBefore()).min().orElse(0);
    return Math.max(reports.getErasedBefore(), slowest);
  }

  /** Also drops the reports of removed nodes. */
  private ErasureReports with(ErasureReports reports, NodeErasure report, List<String> names) {
    ErasureReports.Builder changed = begun(reports);
    reports.getNodesMap().keySet().stream()
        .filter(node -> !names.contains(node))
        .forEach(changed::removeNodes);
    changed.putNodes(store.peerAddress().node(), report);
    return changed.setErasedBefore(erasedBefore(changed.build(), names)).build();
  }

  private ErasureReports.Builder begun(ErasureReports reports) {
    long since = reports.getSince() == 0 ? store.clock().latest().millis() : reports.getSince();
    return reports.toBuilder().setSince(since);
  }

  private static ErasureReports parse(byte[] bytes) {
    try {
      return ErasureReports.parseFrom(bytes);
    } catch (InvalidProtocolBufferException damaged) {
      // The nodes report again.
      return ErasureReports.getDefaultInstance();
    }
  }
}
