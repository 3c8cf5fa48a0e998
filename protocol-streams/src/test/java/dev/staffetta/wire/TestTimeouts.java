package dev.staffetta.wire;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * How long the tests of all modules wait for what must happen, where they do not say it themselves:
 * so long that no machine is too slow, which costs nothing where all is well.
 */
public final class TestTimeouts implements BeforeAllCallback {
  private static final Duration LONG = Duration.ofMinutes(1);

  static {
    Awaitility.setDefaultTimeout(LONG);
    // Every actor system's settings begin with the system's properties.
    for (String limit :
        new String[] {
          "pekko.actor.testkit.typed.single-expect-default",
          "pekko.actor.testkit.typed.default-timeout",
          "pekko.actor.testkit.typed.system-shutdown-default",
          "pekko.persistence.testkit.events.assert-timeout",
          "pekko.persistence.testkit.snapshots.assert-timeout",
          "pekko.stream.testkit.all-stages-stopped-timeout",
          "pekko.test.single-expect-default",
          "pekko.test.default-timeout"
        }) {
      System.setProperty(limit, LONG.toSeconds() + "s");
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    // Once for the JVM, as the class was loaded.
  }
}
