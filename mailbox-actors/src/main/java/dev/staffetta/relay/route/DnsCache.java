package dev.staffetta.relay.route;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.xbill.DNS.Name;

/** Caches DNS answers until they expire; the least recently used is evicted first. */
final class DnsCache {
  /** Of one answer, so that no domain takes the room of many; a longer one is asked for again. */
  static final int MOST_BYTES = 6 * 1024;

  /** Of all answers, for each that there may be. */
  private static final int BYTES_EACH = 512;

  private final BoundedCache<Question, Kept> kept;
  private final LongSupplier nanoTime;

  /** A name and a type. */
  record Question(Name name, int type) {}

  private record Kept(DnsAnswer answer, long untilNanos) {}

  DnsCache(int size, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.kept = new BoundedCache<>(size, Math.max(MOST_BYTES, (long) size * BYTES_EACH));
  }

  Optional<DnsAnswer> find(Question question) {
    Optional<Kept> answer = kept.find(question);
    if (answer.isPresent() && answer.get().untilNanos() - nanoTime.getAsLong() <= 0) {
      kept.forget(question);
      return Optional.empty();
    }
    return answer.map(Kept::answer);
  }

  void keep(Question question, DnsAnswer answer, Duration time) {
    int bytes = question.name().length() + answer.bytes();
    if (bytes <= MOST_BYTES) {
      kept.keep(question, new Kept(answer, nanoTime.getAsLong() + time.toNanos()), bytes);
    }
  }

  int size() {
    return kept.size();
  }

  /** About what all of it takes. */
  long bytes() {
    return kept.bytes();
  }
}
