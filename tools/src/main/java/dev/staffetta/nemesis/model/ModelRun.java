package dev.staffetta.nemesis.model;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Runs the histories of a range of seeds, and shrinks one history for each fault. The histories of
 * a batch run side by side, each in domains of its own, and share the backup and the jump of the
 * clocks.
 */
public final class ModelRun implements AutoCloseable {
  private static final int BATCH = 40;

  private final Site site;
  private final Consumer<String> out;
  private final ExecutorService threads = Executors.newFixedThreadPool(BATCH);
  private final AtomicInteger worlds = new AtomicInteger();

  /** A history up to the step that has failed. */
  private record Failure(List<Step> steps, String fault, String detail) {}

  /** One history under way. Only one thread at a time uses it. */
  private final class Replay {
    private final List<Step> steps;
    private final List<Step> done = new ArrayList<>();
    private Optional<World> world = Optional.empty();
    private Optional<Failure> failure = Optional.empty();

    Replay(List<Step> steps) {
      this.steps = steps;
    }

    Replay run(int phase) throws IOException, InterruptedException {
      if (world.isEmpty()) {
        world = Optional.of(new World(site, worlds.incrementAndGet()));
      }
      try {
        if (failure.isEmpty()) {
          run(world.get(), phase);
        }
      } catch (Invariant.Broken e) {
        failure = Optional.of(new Failure(done, e.getMessage(), e.detail));
      }
      return this;
    }

    private void run(World current, int phase) throws IOException, InterruptedException {
      current.phase = phase;
      current.lastEvent = "the passing of time";
      current.users.forEach(user -> Checks.ofUser(current, user));
      for (Step step : steps) {
        if (step.phase() == phase) {
          done.add(step);
          current.lastEvent = step.action().name();
          step.action().effect.run(current, step);
          current.users.stream()
              .filter(
                  user ->
                      user == current.user(step)
                          || user.hasHadRole
                          || (step.action() == Action.REQUIRE_FACTOR
                              && user.tenant == current.user(step).tenant))
              .forEach(user -> Checks.ofUser(current, user));
        }
      }
      Checks.ofWorld(current);
    }
  }

  /**
   * Starts the cluster.
   *
   * @param program the checkout or distribution that is tested
   */
  public ModelRun(Path program, Path directory, int nodes, Consumer<String> out)
      throws IOException, InterruptedException {
    this.site = new Site(program, directory, nodes);
    this.out = out;
  }

  /**
   * Returns the faults that were found. It prints the first seed of each, and its shrunk history.
   */
  public Set<String> run(long firstSeed, int seeds, boolean shrinks)
      throws IOException, InterruptedException {
    Set<String> faults = new TreeSet<>();
    for (List<Long> batch :
        Lists.partition(LongStream.range(firstSeed, firstSeed + seeds).boxed().toList(), BATCH)) {
      List<Optional<Failure>> results = replay(Lists.transform(batch, Step::history));
      for (int i = 0; i < batch.size(); i++) {
        if (results.get(i).filter(failure -> faults.add(failure.fault())).isPresent()) {
          Failure failure = shrinks ? shrink(results.get(i).get()) : results.get(i).get();
          out.accept(
              "  %s (seed %d): %s".formatted(failure.fault(), batch.get(i), failure.detail()));
          failure.steps().forEach(step -> out.accept("    " + step));
        }
      }
      out.accept(
          "seeds %d to %d: %d have failed"
              .formatted(
                  batch.get(0),
                  Iterables.getLast(batch),
                  results.stream().filter(Optional::isPresent).count()));
    }
    return faults;
  }

  /** Leaves out ever smaller runs of steps, while the fault stays the same. */
  private Failure shrink(Failure first) throws IOException, InterruptedException {
    Failure smallest = first;
    for (int size = Math.max(1, first.steps().size() / 2); size > 0; ) {
      List<List<Step>> candidates = new ArrayList<>();
      for (int from = 0; from < smallest.steps().size(); from += size) {
        List<Step> rest = new ArrayList<>(smallest.steps());
        rest.subList(from, Math.min(from + size, rest.size())).clear();
        candidates.add(rest);
      }
      Optional<Failure> smaller =
          replay(candidates).stream()
              .flatMap(Optional::stream)
              .filter(failure -> failure.fault().equals(first.fault()))
              .min(Comparator.comparing(failure -> failure.steps().size()));
      smallest = smaller.orElse(smallest);
      size = smaller.isPresent() ? Math.min(size, (smallest.steps().size() + 1) / 2) : size / 2;
    }
    return smallest;
  }

  private List<Optional<Failure>> replay(List<List<Step>> histories)
      throws IOException, InterruptedException {
    site.beginBatch();
    List<Replay> replays = histories.stream().map(Replay::new).toList();
    runPhase(replays, 0);
    site.backUp();
    runPhase(replays, 1);
    site.jumpClocks();
    runPhase(replays, 2);
    return replays.stream().map(replay -> replay.failure).toList();
  }

  private void runPhase(List<Replay> replays, int phase) throws IOException, InterruptedException {
    for (Future<Replay> replay :
        threads.invokeAll(
            replays.stream().<Callable<Replay>>map(each -> () -> each.run(phase)).toList())) {
      try {
        replay.get();
      } catch (ExecutionException e) {
        throw new IOException("a history has ended in phase " + phase, e.getCause());
      }
    }
  }

  @Override
  public void close() throws IOException, InterruptedException {
    threads.shutdownNow();
    site.close();
  }
}
