package dev.staffetta.isolation.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.staffetta.isolation.matrix.Credential.Probe;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Runs one event against all credentials of one account. Used by one thread at a time. */
final class Column {
  /** The manual promises that a change is in force on all nodes within seconds. */
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(25);

  private final Scene scene;
  private final AccountEvent event;
  private final Map<Credential, Probe> probes = new LinkedHashMap<>();
  private final Map<Credential, Throwable> failures = new HashMap<>();

  private interface Check {
    void run(Credential credential) throws Exception;
  }

  Column(Site site, AccountEvent event, String domainPrefix) {
    this.scene = new Scene(site, domainPrefix + event.title().replace(' ', '-') + ".example");
    this.event = event;
  }

  /** Returns the cells that differ from the table. */
  Map<Credential, Throwable> run(List<Credential> credentials) {
    List<Credential> lasting = credentials.stream().filter(each -> !each.isSingleUse()).toList();
    List<Credential> singleUse = credentials.stream().filter(Credential::isSingleUse).toList();
    each(lasting, this::create);
    each(lasting, credential -> expect(credential, true, "before the event"));
    each(singleUse, this::create);

    event.action().accept(scene);
    // What must stay is tried last, when all nodes know of the event.
    each(withEffect(lasting, false), credential -> expect(credential, false, "after the event"));
    each(singleUse, this::useOnce);
    each(withEffect(lasting, true), credential -> expect(credential, true, "after the event"));
    each(credentials, this::checkFinding);

    if (event.undo().isPresent()) {
      event.undo().get().accept(scene);
      each(
          lasting.stream().filter(each -> each.after(event) != Outcome.ENDS).toList(),
          credential -> expect(credential, true, "after the event is undone"));
      each(
          lasting.stream().filter(each -> each.after(event) == Outcome.ENDS).toList(),
          credential -> expect(credential, false, "after the event is undone"));
    }
    return failures;
  }

  private List<Credential> withEffect(List<Credential> credentials, boolean works) {
    return credentials.stream()
        .filter(each -> each.after(event).worksAfterEvent() == works)
        .toList();
  }

  private void create(Credential credential) throws Exception {
    probes.put(credential, credential.factory().create(scene));
  }

  private void expect(Credential credential, boolean works, String when) {
    await("it " + (works ? "works " : "is refused ") + when)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .atMost(SETTLE_TIMEOUT)
        .until(() -> probes.get(credential).works() == works);
  }

  private void useOnce(Credential credential) throws Exception {
    assertThat(probes.get(credential).works())
        .as("whether it works after the event")
        .isEqualTo(credential.after(event).worksAfterEvent());
  }

  private void checkFinding(Credential credential) {
    if (event.title().equals("secure")) {
      assertThat(scene.findings).contains(credential.finding());
    }
  }

  /** A cell that has failed is left out of the later steps. */
  private void each(List<Credential> credentials, Check check) {
    for (Credential credential : credentials) {
      try {
        if (!failures.containsKey(credential)) {
          check.run(credential);
        }
      } catch (Exception | AssertionError e) {
        failures.put(credential, e);
      }
    }
  }
}
