package dev.staffetta.sharding;

import dev.staffetta.store.DiskState;
import dev.staffetta.store.Store;
import dev.staffetta.store.StoreListener;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.cluster.Cluster;

/**
 * The leader of each partition, as this node has learned from its own store and from all other
 * nodes. The newest term wins. An actor sends changes to the other nodes immediately, and the whole
 * table every second, so lost or duplicated messages do no harm.
 *
 * <p>Queries are thread-safe.
 */
public final class LeaderBoard implements Extension {
  private final String self;
  private final Map<Integer, Leadership> newest = new ConcurrentHashMap<>();

  /**
   * When the lead of a partition last went to another node than before, by {@link System#nanoTime}.
   */
  private final Map<Integer, Long> movedAt = new ConcurrentHashMap<>();

  /** When each other node last told something, by {@link System#nanoTime}. */
  private final Map<String, Long> heardAt = new ConcurrentHashMap<>();

  private final List<Moves> listeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<String>> removals = new CopyOnWriteArrayList<>();

  /** Who is told that something may be new; nobody before the actor has started. */
  private final AtomicReference<Runnable> wake = new AtomicReference<>(() -> {});

  private LeaderBoard(String self) {
    this.self = self;
  }

  /** The one of an actor system, classic or typed. */
  public static LeaderBoard of(ClassicActorSystemProvider system) {
    return Id.INSTANCE.get(system);
  }

  /** Starts to exchange what is known with the other nodes. */
  public void start(ActorSystem<?> system, Store store) {
    var board =
        system.systemActorOf(
            LeaderBoardActor.create(this, () -> ofStore(store)),
            LeaderBoardActor.NAME,
            Props.empty());
    wake.set(() -> board.tell(LeaderBoardActor.Word.LOOK));
    wake.get().run();
  }

  /** A listener for the store of this node, which passes on all it hears. */
  public StoreListener listening(StoreListener next) {
    return new StoreListener() {
      @Override
      public void leads(int partition, long term) {
        learn(new Leadership(partition, term, self));
        wake.get().run();
        next.leads(partition, term);
      }

      @Override
      public void follows(int partition, Optional<String> leader) {
        wake.get().run();
        next.follows(partition, leader);
      }

      @Override
      public void disk(DiskState state) {
        next.disk(state);
      }

      @Override
      public void failed(String reason) {
        next.failed(reason);
      }
    };
  }

  /** The name of the node that leads a partition, or led it last. */
  public Optional<String> leader(int partition) {
    return Optional.ofNullable(newest.get(partition)).map(Leadership::node);
  }

  /** All that is known. */
  public Collection<Leadership> all() {
    return List.copyOf(newest.values());
  }

  /** Whether the lead of a partition has gone to another node a short while ago. */
  public boolean hasMovedWithin(int partition, Duration time) {
    Long at = movedAt.get(partition);
    return at != null && System.nanoTime() - at < time.toNanos();
  }

  /** The name of this node. */
  String self() {
    return self;
  }

  /** Another node has told what it knows. */
  void heardOf(String node) {
    heardAt.put(node, System.nanoTime());
  }

  /**
   * Whether a node has been heard of since the lead of a partition went to another: one that has
   * not may have died with it.
   */
  boolean hasSpokenSinceMove(String node, int partition) {
    if (node.equals(self)) {
      return true;
    }
    Long heard = heardAt.get(node);
    Long moved = movedAt.get(partition);
    return heard != null && (moved == null || heard - moved >= 0);
  }

  /** Is told of each lead that goes from one node to another; must be quick. */
  public interface Moves {
    /**
     * A lead has moved.
     *
     * @param from the node that had it before
     */
    void moved(int partition, String from);
  }

  /** Has somebody told from now on. */
  public void onMove(Moves listener) {
    listeners.add(listener);
  }

  /** Has somebody told from now on of each node that is no member any more; must be quick. */
  void onRemoval(Consumer<String> listener) {
    removals.add(listener);
  }

  /** A node is no member any more. */
  void removed(String node) {
    removals.forEach(listener -> listener.accept(node));
  }

  /** Takes note of what may be the moment's; whether it was new. */
  boolean learn(Leadership heard) {
    return learn(heard, false);
  }

  /**
   * Takes note; whether it was new.
   *
   * @param isSure whether of two nodes that are said to lead in one term it is this one: it said so
   *     itself, or this node's store says so again and again. What was only caught in the middle of
   *     an election is not said twice, and so does not stay.
   */
  boolean learn(Leadership heard, boolean isSure) {
    AtomicReference<Leadership> before = new AtomicReference<>();
    Leadership now =
        newest.compute(
            heard.partition(),
            (partition, known) -> {
              before.set(known);
              return known == null || isNews(heard, known, isSure) ? heard : known;
            });
    Leadership known = before.get();
    if (now.equals(known)) {
      return false;
    }
    if (known != null && !known.node().equals(heard.node())) {
      movedAt.put(heard.partition(), System.nanoTime());
      listeners.forEach(listener -> listener.moved(heard.partition(), known.node()));
    }
    return true;
  }

  private static boolean isNews(Leadership heard, Leadership known, boolean isSure) {
    return heard.term() > known.term() || (isSure && heard.term() == known.term());
  }

  /** What the replicas of this node know, leaders' own word with them. */
  private static List<Leadership> ofStore(Store store) {
    return store.status().stream()
        .filter(status -> status.leader().isPresent())
        .map(s -> new Leadership(s.partition(), s.term(), s.leader().orElseThrow()))
        .toList();
  }

  private static final class Id extends AbstractExtensionId<LeaderBoard>
      implements ExtensionIdProvider {
    private static final Id INSTANCE = new Id();

    @Override
    public LeaderBoard createExtension(ExtendedActorSystem system) {
      return new LeaderBoard(NodeNames.of(Cluster.get(system).selfMember()));
    }

    @Override
    public ExtensionId<LeaderBoard> lookup() {
      return INSTANCE;
    }
  }
}
