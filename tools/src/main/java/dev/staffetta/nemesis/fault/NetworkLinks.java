package dev.staffetta.nemesis.fault;

import dev.staffetta.load.network.DelayLine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * TCP proxies between nodes, controllable per direction. Node K is named {@code nodeK} and listens
 * on 127.0.0.1. Node J's hosts file maps that name to 127.1.J.K, where a proxy listens on the same
 * ports, so the address identifies both ends. A cut direction stalls traffic without an error, like
 * an unplugged cable. A proxy stops listening while its target is down, so connections to a dead
 * process are refused.
 */
final class NetworkLinks implements AutoCloseable {
  private static final int CONNECT_MILLIS = 5_000;

  /** Polling interval for the restart of a dead process. */
  private static final int LOOK_MILLIS = 20;

  /** Traffic from one node to another, on connections to the given port. */
  private record Direction(int from, int to, int port) {}

  /** A proxied connection. */
  private record Relayed(Direction direction, Socket near, Socket far) {}

  private final Set<Direction> cut = new HashSet<>();
  private final Collection<Relayed> connections = new ArrayList<>();
  private final Map<Direction, ServerSocket> relays = new HashMap<>();
  private final Map<Integer, Duration> delays = new ConcurrentHashMap<>();
  private final Map<Set<Integer>, Double> lossRates = new ConcurrentHashMap<>();
  private boolean isClosed;

  /** The address at which one node reaches another. */
  static InetAddress address(int from, int to) throws UnknownHostException {
    return InetAddress.getByAddress(
        from == to ? new byte[] {127, 0, 0, 1} : new byte[] {127, 1, (byte) from, (byte) to});
  }

  /** Starts the proxy from one node to another's port. */
  void lay(int from, int to, int port) throws IOException {
    listen(new Direction(from, to, port));
  }

  private synchronized void listen(Direction direction) throws IOException {
    if (isClosed) {
      return;
    }
    ServerSocket relay = new ServerSocket();
    relay.setReuseAddress(true);
    relay.bind(new InetSocketAddress(address(direction.from(), direction.to()), direction.port()));
    relays.put(direction, relay);
    start("relay-" + direction.from() + "-" + direction.to(), () -> accept(relay, direction));
  }

  private void accept(ServerSocket relay, Direction direction) {
    while (true) {
      try {
        Socket near = relay.accept();
        start("relay", () -> relay(near, direction));
      } catch (IOException closed) {
        return;
      }
    }
  }

  private void relay(Socket near, Direction direction) {
    connect(near, direction);
    try {
      followFarEnd(direction);
    } catch (IOException e) {
      throw new UncheckedIOException("a way between two nodes cannot be laid again", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** After a connection ends, stops listening for as long as the target is down. */
  private void followFarEnd(Direction direction) throws IOException, InterruptedException {
    if (isThere(direction) || !stopListening(direction)) {
      return;
    }
    while (!isThere(direction)) {
      synchronized (this) {
        wait(LOOK_MILLIS);
        if (isClosed) {
          return;
        }
      }
    }
    listen(direction);
  }

  private static boolean isThere(Direction direction) {
    try (Socket far = new Socket()) {
      far.connect(farEnd(direction), CONNECT_MILLIS);
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  /** Returns whether the proxy was listening. */
  private synchronized boolean stopListening(Direction direction) throws IOException {
    ServerSocket relay = relays.remove(direction);
    if (relay != null) {
      relay.close();
    }
    return relay != null;
  }

  private static InetSocketAddress farEnd(Direction direction) throws UnknownHostException {
    return new InetSocketAddress(address(direction.to(), direction.to()), direction.port());
  }

  private void connect(Socket near, Direction direction) {
    Direction back = back(direction);
    try (near;
        Socket far = new Socket()) {
      Relayed relayed = new Relayed(direction, near, far);
      add(relayed);
      try {
        awaitWay(direction);
        awaitWay(back);
        near.setTcpNoDelay(true);
        far.setTcpNoDelay(true);
        far.connect(farEnd(direction), CONNECT_MILLIS);
        Thread forth = start("relay", () -> pump(near, far, direction));
        pump(far, near, back);
        forth.join();
      } finally {
        remove(relayed);
      }
    } catch (IOException ended) {
      // An ordinary connection failure, which the peer sees.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void pump(Socket from, Socket to, Direction direction) {
    byte[] buffer = new byte[1 << 16];
    Optional<DelayLine> line = Optional.empty();
    try {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        awaitWay(direction);
        awaitRetransmissions(direction, read);
        Duration delay =
            delays
                .getOrDefault(direction.from(), Duration.ZERO)
                .plus(delays.getOrDefault(direction.to(), Duration.ZERO));
        if (line.isEmpty() && !delay.isZero()) {
          line = Optional.of(new DelayLine(out));
        }
        if (line.isPresent()) {
          line.get().write(Arrays.copyOf(buffer, read), delay);
        } else {
          out.write(buffer, 0, read);
        }
      }
      awaitWay(direction);
    } catch (IOException ended) {
      // Closed below.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    line.ifPresent(DelayLine::finish);
    close(from);
    close(to);
  }

  private void awaitRetransmissions(Direction direction, int bytes) throws InterruptedException {
    Double lossRate = lossRates.get(Set.of(direction.from(), direction.to()));
    if (lossRate != null) {
      Thread.sleep(PacketLoss.stall(bytes, lossRate, ThreadLocalRandom.current()).toMillis());
    }
  }

  private synchronized void awaitWay(Direction direction) throws InterruptedException {
    while (cut.contains(direction) && !isClosed) {
      wait();
    }
  }

  private synchronized void add(Relayed relayed) {
    connections.add(relayed);
  }

  private synchronized void remove(Relayed relayed) {
    connections.remove(relayed);
  }

  /** Blocks traffic in one direction on connections to a port. */
  synchronized void cut(int from, int to, int port) {
    cut.add(new Direction(from, to, port));
  }

  /** Delays all traffic to and from a node. */
  void delay(int node, Duration eachWay) {
    delays.put(node, eachWay);
  }

  /** From now on the link between two nodes loses this share of its packets. */
  void losePackets(int one, int other, double lossRate) {
    lossRates.put(Set.of(one, other), lossRate);
  }

  private static Direction back(Direction direction) {
    return new Direction(direction.to(), direction.from(), direction.port());
  }

  /**
   * Restores all links.
   *
   * @param forgets whether to close the blocked connections and drop data in flight, as after a TCP
   *     timeout
   */
  synchronized void heal(boolean forgets) {
    if (forgets) {
      for (Relayed relayed : List.copyOf(connections)) {
        Direction d = relayed.direction();
        if (cut.contains(d) || cut.contains(back(d))) {
          close(relayed.near());
          close(relayed.far());
        }
      }
    }
    cut.clear();
    lossRates.clear();
    notifyAll();
  }

  private static Thread start(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException gone) {
      // Errors on close do not matter.
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    notifyAll();
    for (ServerSocket relay : relays.values()) {
      try {
        relay.close();
      } catch (IOException gone) {
        // Errors on close do not matter.
      }
    }
    connections.forEach(
        relayed -> {
          close(relayed.near());
          close(relayed.far());
        });
  }
}
