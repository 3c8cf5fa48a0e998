package dev.staffetta.relay.route;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.xbill.DNS.Name;

/** Caches DNS answers until they expire; the least recently used is evicted first. */
final class DnsCache {
  /** Of one answer, so that no domain takes the room of many; a longer one is asked for again. */
  static final int MAX_ANSWER_BYTES = 6 * 1024;

  /** Of all answers, for each that there may be. */
  private static final int BYTES_EACH = 512;

  private final BoundedCache<Question, CachedAnswer> kept;
  private final LongSupplier nanoTime;

  /** A name and a type. */
  record Question(Name name, int type) {}

  private record CachedAnswer(DnsAnswer answer, long untilNanos) {}

  DnsCache(int size, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.kept = new BoundedCache<>(size, Math.max(MAX_ANSWER_BYTES, (long) size * BYTES_EACH));
  }

  Optional<DnsAnswer> find(Question question) {
    Optional<CachedAnswer> answer = kept.find(question);
    if (answer.isPresent() && answer.get().untilNanos() - nanoTime.getAsLong() <= 0) {
      kept.remove(question);
      return Optional.empty();
    }
    return answer.map(CachedAnswer::answer);
  }

  void put(Question question, DnsAnswer answer, Duration time) {
    int bytes = question.name().length() + answer.bytes();
    if (bytes <= MAX_ANSWER_BYTES) {
      kept.put(question, new CachedAnswer(answer, nanoTime.getAsLong() + time.toNanos()), bytes);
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
