package dev.staffetta.dnsrecords;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.model.Page;
import dev.staffetta.ports.DirectoryListing;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The metrics for domains with incorrect DNS records. */
class DomainDnsMonitorTest {
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final Map<String, DomainCheckFinding.State> states = new HashMap<>();
  private final AtomicBoolean isMine = new AtomicBoolean(true);
  private final DomainDnsMonitor monitor =
      new DomainDnsMonitor(new States(), this::page, isMine::get, meters);

  private final List<String> checked = new ArrayList<>();

  private CompletionStage<Page<String>> page(DirectoryListing.Query query) {
    List<String> names =
        states.keySet().stream()
            .filter(name -> name.compareTo(query.after()) > 0)
            .sorted()
            .limit(query.limit())
            .toList();
    return CompletableFuture.completedStage(
        new Page<>(
            names,
            names.size() < query.limit()
                ? Optional.empty()
                : Optional.of(names.get(names.size() - 1))));
  }

  private final class States implements DomainDnsAdvisor {
    @Override
    public CompletionStage<DomainCheckReport> check(String domain) {
      checked.add(domain);
      DomainCheckFinding.State state = states.get(domain);
      DomainCheckFinding mx =
          new DomainCheckFinding(domain, "MX", state, true, List.of(), List.of(), "");
      DomainCheckFinding caa =
          new DomainCheckFinding(
              domain, "CAA", DomainCheckFinding.State.MISSING, false, List.of(), List.of(), "");
      return CompletableFuture.completedStage(
          new DomainCheckReport(domain, !mx.affectsMail(), List.of(), List.of(mx, caa)));
    }

    @Override
    public CompletionStage<DomainZone> records(String domain) {
      throw new AssertionError("nobody asks");
    }

    @Override
    public CompletionStage<String> tlsPolicy() {
      throw new AssertionError("nobody asks");
    }
  }

  private Map<String, Double> told() {
    Map<String, Double> problems = gauges("staffetta.domain.dns.problems");
    assertThat(gauges("staffetta.domain.troubles")).as("the deprecated name").isEqualTo(problems);
    return problems;
  }

  private Map<String, Double> gauges(String name) {
    return meters.find(name).gauges().stream()
        .collect(Collectors.toMap(gauge -> gauge.getId().getTag("domain"), Gauge::value));
  }

  @Test
  void aDomainIsToldOfWhileItIsNotRight() {
    states.put("good.example", DomainCheckFinding.State.RIGHT);
    states.put("bad.example", DomainCheckFinding.State.WRONG);
    states.put("silent.example", DomainCheckFinding.State.UNKNOWN);
    monitor.checkAll();
    assertThat(told()).containsExactly(Map.entry("bad.example", 1.0));
    states.put("bad.example", DomainCheckFinding.State.RIGHT);
    states.put("good.example", DomainCheckFinding.State.MISSING);
    monitor.checkAll();
    assertThat(told()).containsExactly(Map.entry("good.example", 1.0));
  }

  @Test
  void whoIsNotToLookTellsNothing() {
    states.put("bad.example", DomainCheckFinding.State.WRONG);
    monitor.checkAll();
    isMine.set(false);
    monitor.checkAll();
    assertThat(told()).isEmpty();
  }

  @Test
  void aRoundChecksABoundedShareAndKeepsWatchingWhatIsWrong() {
    int share = DomainDnsMonitor.DOMAINS_PER_ROUND;
    IntStream.range(0, 5 * share / 2)
        .forEach(i -> states.put("d" + i + ".example", DomainCheckFinding.State.RIGHT));
    states.put("a.example", DomainCheckFinding.State.WRONG);
    monitor.checkAll();
    assertThat(checked).hasSize(share);
    monitor.checkAll();
    monitor.checkAll();
    assertThat(checked).hasSize(states.size() + 2).containsAll(states.keySet());
    assertThat(told()).containsOnlyKeys("a.example");
  }
}
