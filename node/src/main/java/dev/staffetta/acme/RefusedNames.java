package dev.staffetta.acme;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Limits retries by counting how often the CA recently refused a certificate. All nodes share the
 * count, because the CA counts failures too, and a restart or failover must not reset it.
 */
final class RefusedNames {
  /** Let's Encrypt allows five an hour. */
  private static final int MOST = 3;

  private static final Duration COUNTED = Duration.ofHours(1);

  private final Papers papers;

  RefusedNames(Papers papers) {
    this.papers = papers;
  }

  /**
   * What a paper says: seconds since 1970, one a line.
   *
   * @param notBefore the authority wants to hear nothing before; 0: it did not say
   */
  private record Paper(long notBefore, List<Long> refused) {
    static Paper parse(String text) {
      List<Long> lines = text.lines().map(Long::valueOf).toList();
      return new Paper(lines.get(0), lines.subList(1, lines.size()));
    }

    String text() {
      StringBuilder text = new StringBuilder().append(notBefore);
      refused.forEach(time -> text.append('\n').append(time));
      return text.toString();
    }

    List<Long> since(Instant time) {
      return refused.stream().filter(then -> then > time.getEpochSecond()).toList();
    }
  }

  /** Whether it may be asked again. */
  boolean mayAsk(String name, Instant now) throws IOException, InterruptedException {
    Optional<Paper> paper = papers.read(PaperNames.REFUSED + name).map(Paper::parse);
    return paper.isEmpty()
        || (now.getEpochSecond() >= paper.get().notBefore()
            && paper.get().since(now.minus(COUNTED)).size() < MOST);
  }

  /**
   * It has refused.
   *
   * @param notBefore when it may be asked again, if it says so
   */
  void add(String name, Instant now, Optional<Instant> notBefore)
      throws IOException, InterruptedException {
    String paper = PaperNames.REFUSED + name;
    List<Long> refused = new ArrayList<>();
    papers
        .read(paper)
        .map(Paper::parse)
        .ifPresent(p -> refused.addAll(p.since(now.minus(COUNTED))));
    refused.add(now.getEpochSecond());
    papers.keep(
        paper, new Paper(notBefore.map(Instant::getEpochSecond).orElse(0L), refused).text());
  }

  /** There is a certificate. */
  void forget(String name) throws IOException, InterruptedException {
    papers.drop(PaperNames.REFUSED + name);
  }
}
