package dev.staffetta.backup.format;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.staffetta.backup.proto.Position;
import dev.staffetta.backup.proto.SiteBallot;
import dev.staffetta.backup.proto.SiteMark;
import dev.staffetta.backup.storage.BackupException;
import dev.staffetta.backup.storage.ObjectStorage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Reads and writes the marks by which one cluster takes over from another. Thread-safe.
 *
 * <p>Not every S3 service honours a conditional write, so the mark of a term is decided by Disk
 * Paxos (Gafni and Lamport): each attempt writes only its own ballot, and then reads all others.
 * That needs no clock, and an attempt that dies blocks nobody.
 */
public final class SiteMarks {
  private static final String MARKS = "sites";
  private static final String BALLOTS = "ballots";
  private static final int MAX_ATTEMPTS = 20;
  private static final int POLLS_PER_LISTING = 60;

  private final Repository repository;

  /** A mark never changes. */
  private final Map<String, SiteMark> cache = new ConcurrentHashMap<>();

  private final AtomicLong polls = new AtomicLong();
  private volatile Optional<SiteHistory> listed = Optional.empty();

  public SiteMarks(Repository repository) {
    this.repository = repository;
  }

  /**
   * Reads all marks. That is one listing, and a read for each mark that is new.
   *
   * @throws DamagedBackupException if a mark is damaged beyond repair
   */
  public SiteHistory read() {
    List<SiteMark> marks = new ArrayList<>();
    for (ObjectStorage.Listed object : repository.storage().list(MARKS)) {
      if (object.name().matches(MARKS + "/\\d+")) {
        read(object.name()).ifPresent(marks::add);
      }
    }
    marks.sort(Comparator.comparingLong(SiteMark::getTerm));
    SiteHistory history = new SiteHistory(marks);
    listed = Optional.of(history);
    return history;
  }

  /**
   * Like {@link #read}, but only asks whether the next mark exists, which costs far less than a
   * listing. Its term follows the latest mark's, or that of the timeline which it ends (see {@link
   * #claim}). An occasional listing finds the marks that have ended unrelated timelines.
   *
   * @param term that of the timeline whose end the caller must not miss
   */
  public SiteHistory poll(long term) {
    return listed
        .filter(known -> polls.incrementAndGet() % POLLS_PER_LISTING != 0)
        .filter(known -> !exists(known.latestTerm() + 1))
        .filter(known -> term <= known.latestTerm() || !exists(term + 1))
        .orElseGet(this::read);
  }

  /**
   * Tries to end a timeline, and returns the mark that has ended it. The caller has won if that
   * names its cluster, which may be the timeline's own. Repeating the call is harmless.
   *
   * @param positions by partition
   */
  public SiteMark claim(
      Timeline previous,
      String cluster,
      SiteMark.Kind kind,
      Instant time,
      List<Position> positions) {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      SiteHistory history = read();
      Optional<SiteMark> winner = history.endOf(previous);
      if (winner.isPresent()) {
        return winner.get();
      }
      SiteMark proposal =
          SiteMark.newBuilder()
              .setTerm(Math.max(history.latestTerm(), previous.term()) + 1)
              .setCluster(cluster)
              .setKind(kind)
              .setTimeMillis(time.toEpochMilli())
              .setPreviousTerm(previous.term())
              .setPreviousCluster(previous.cluster())
              .addAllPositions(positions)
              .build();
      Optional<SiteMark> decided = decide(proposal);
      if (decided.isPresent()) {
        repository.write(MARKS + "/" + proposal.getTerm(), decided.get());
      } else {
        Uninterruptibles.sleepUninterruptibly(
            Duration.ofMillis(ThreadLocalRandom.current().nextInt(50 * (attempt + 1))));
      }
    }
    throw new BackupException(
        "cannot write a site mark to %s, because other clusters keep trying to; try again"
            .formatted(repository.storage()));
  }

  private boolean exists(long term) {
    return repository.storage().sizeInBytes(MARKS + "/" + term) > 0;
  }

  private Optional<SiteMark> read(String name) {
    Optional<SiteMark> mark = Optional.ofNullable(cache.get(name)).or(() -> readStored(name));
    mark.ifPresent(known -> cache.put(name, known));
    return mark;
  }

  /** A mark exists only once it is decided, and then the highest ballot with a mark has it too. */
  private Optional<SiteMark> readStored(String name) {
    try {
      return repository.read(name, SiteMark.parser());
    } catch (DamagedBackupException e) {
      String folder = BALLOTS + name.substring(MARKS.length());
      return Optional.of(latestMark(ballots(folder, ballot -> true)).orElseThrow(() -> e));
    }
  }

  /** Empty if another attempt has interfered. */
  private Optional<SiteMark> decide(SiteMark proposal) {
    String folder = BALLOTS + "/" + proposal.getTerm();
    String own = folder + "/" + UUID.randomUUID();
    Predicate<String> isOther = name -> !name.startsWith(own);
    long number =
        ballots(folder, isOther).stream().mapToLong(SiteBallot::getNumber).max().orElse(0) + 1;
    SiteBallot.Builder ballot = SiteBallot.newBuilder().setNumber(number);
    repository.write(own, ballot.build());
    List<SiteBallot> others = ballots(folder, isOther);
    if (others.stream().anyMatch(other -> other.getNumber() >= number)) {
      return Optional.empty();
    }
    SiteMark mark = latestMark(others).orElse(proposal);
    // Under a new name, since a storage may apply two writes of one name in the wrong order.
    repository.write(own + ".mark", ballot.setMark(mark).build());
    return ballots(folder, isOther).stream().anyMatch(other -> other.getNumber() > number)
        ? Optional.empty()
        : Optional.of(mark);
  }

  private static Optional<SiteMark> latestMark(List<SiteBallot> ballots) {
    return ballots.stream()
        .filter(SiteBallot::hasMark)
        .max(Comparator.comparingLong(SiteBallot::getNumber))
        .map(SiteBallot::getMark);
  }

  private List<SiteBallot> ballots(String folder, Predicate<String> isWanted) {
    return repository.storage().list(folder).stream()
        .map(ObjectStorage.Listed::name)
        .filter(isWanted)
        .flatMap(name -> repository.read(name, SiteBallot.parser()).stream())
        .toList();
  }
}
