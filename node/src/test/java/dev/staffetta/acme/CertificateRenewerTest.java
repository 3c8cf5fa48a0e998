package dev.staffetta.acme;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.config.AcmeSettings;
import dev.staffetta.relay.route.ZoneServer;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificate renewal while nodes crash and time passes. */
@Tag("release")
class CertificateRenewerTest {
  private static final String NAME = "mail.example.com";
  private static final Duration LIFE = Duration.ofHours(1);

  /** Just past two thirds of a certificate's lifetime. */
  private static final Duration RENEWED = Duration.ofMinutes(41);

  @TempDir private Path directory;
  private final ZoneServer zone = ZoneServer.start();

  private volatile List<String> names = List.of(NAME);

  /** How far the test has advanced the clock. */
  private volatile Duration clockOffset = Duration.ZERO;

  private Pebble pebble;

  @BeforeEach
  void start() throws Exception {
    pebble = Pebble.startBelieving(directory, zone, LIFE);
  }

  @AfterEach
  void stop() {
    if (pebble != null) {
      pebble.close();
    }
    zone.close();
  }

  /** Simulates a node's crash: nothing that the node does afterwards has an effect. */
  private static final class Death extends Error {
    private static final long serialVersionUID = 1;
  }

  /** Crashes a node after a number of steps: store writes and answered ACME requests. */
  private static final class Life {
    private final int steps;
    private int done;

    Life(int steps) {
      this.steps = steps;
    }

    /** Counts a step, and returns whether the node survives it. */
    synchronized boolean lives() {
      return ++done < steps;
    }

    /** Runs a store write, unless the node has crashed. */
    void change(Runnable write) {
      if (isOver()) {
        throw new Death();
      }
      write.run();
      if (!lives()) {
        throw new Death();
      }
    }

    private synchronized boolean isOver() {
      return done >= steps;
    }

    /** Runs the renewer until it finishes or crashes, and returns the number of steps. */
    int live(CertificateRenewer renewer) throws InterruptedException {
      try {
        renewer.renewIfNeeded();
      } catch (Death e) {
        // The simulated crash.
      }
      synchronized (this) {
        return done;
      }
    }
  }

  /** Intercepts writes to the certificate store. */
  private interface Kept {
    void change(Runnable write) throws BlockingCertificateStore.ClusterUnavailableException;
  }

  private CertificateRenewer keeper(
      RecordingAcmeProxy authority, Map<String, String> all, Kept kept) throws Exception {
    return keeper(authority, all, kept, () -> Instant.now().plus(clockOffset));
  }

  private CertificateRenewer keeper(
      RecordingAcmeProxy authority, Map<String, String> all, Kept kept, InstantSource clock)
      throws Exception {
    return new CertificateRenewer(
        new AcmeSettings(
            Optional.of(authority.directory()),
            Optional.empty(),
            AcmeSettings.Challenge.HTTP_01,
            Optional.empty(),
            Optional.of(authority.ca(directory))),
        new BlockingCertificateStore() {
          @Override
          public Optional<String> read(String name) {
            return Optional.ofNullable(all.get(name));
          }

          @Override
          public List<String> names(String beginning) {
            return all.keySet().stream().filter(name -> name.startsWith(beginning)).toList();
          }

          @Override
          public void write(String name, String text) throws ClusterUnavailableException {
            kept.change(() -> all.put(name, text));
          }

          @Override
          public void delete(String name) throws ClusterUnavailableException {
            kept.change(() -> all.remove(name));
          }
        },
        () -> CompletableFuture.completedStage(List.of(names)),
        () -> true,
        clock);
  }

  private static X509Certificate certificate(Map<String, String> all) throws Exception {
    return PemCodec.chain(all.get(AcmeEntryNames.CERTIFICATE + NAME)).get(0);
  }

  /** Checks that the challenge response is published when the CA is asked to validate it. */
  private static void look(
      RecordingAcmeProxy authority, Map<String, String> all, AtomicBoolean unanswered) {
    List<RecordingAcmeProxy.Request> requests = authority.requests();
    RecordingAcmeProxy.Request last = requests.get(requests.size() - 1);
    if (last.path().startsWith("/chalZ/")
        && last.payload().equals("{}")
        && all.keySet().stream().noneMatch(name -> name.startsWith(AcmeEntryNames.TOKEN))) {
      unanswered.set(true);
    }
  }

  /** Crashes a node after this many steps and lets another continue; returns the steps taken. */
  private int dies(int steps) throws Exception {
    Map<String, String> all = new ConcurrentHashMap<>();
    try (RecordingAcmeProxy authority = RecordingAcmeProxy.start(pebble)) {
      Life life = new Life(steps);
      CertificateRenewer first = keeper(authority, all, life::change);
      AtomicBoolean unanswered = new AtomicBoolean();
      authority.onStep(
          () -> {
            look(authority, all, unanswered);
            return life.lives();
          });
      int done = life.live(first);
      authority.onStep(
          () -> {
            look(authority, all, unanswered);
            return true;
          });
      keeper(authority, all, Runnable::run).renewIfNeeded();
      String certificate = all.get(AcmeEntryNames.CERTIFICATE + NAME);
      assertThat(certificate).as("after %d steps, of %s", steps, authority.requests()).isNotNull();
      assertThat(unanswered).as("after %d steps", steps).isFalse();
      assertThat(authority.count("/sign-me-up", 201)).as("accounts, %d steps", steps).isOne();
      assertThat(authority.count("/finalize-order/", 200))
          .as("certificates, %d steps", steps)
          .isOne();

      keeper(authority, all, Runnable::run, () -> Instant.now().plus(RENEWED)).renewIfNeeded();
      assertThat(all.keySet())
          .as("after %d steps, of %s", steps, authority.requests())
          .containsExactlyInAnyOrder(
              AcmeEntryNames.CERTIFICATE + NAME, AcmeEntryNames.account(authority.directory()));
      assertThat(all.get(AcmeEntryNames.CERTIFICATE + NAME)).isNotEqualTo(certificate);
      return done;
    }
  }

  @Test
  void anOrderResumesAfterACrashAtAnyStepWithoutDuplicateRequests() throws Exception {
    int steps = dies(Integer.MAX_VALUE);
    assertThat(steps).isGreaterThan(10);
    ExecutorService threads = Executors.newFixedThreadPool(steps);
    try {
      List<Future<Integer>> deaths = new ArrayList<>();
      for (int step = 1; step <= steps; step++) {
        int last = step;
        deaths.add(threads.submit(() -> dies(last)));
      }
      for (Future<Integer> death : deaths) {
        death.get(8, TimeUnit.MINUTES);
      }
    } finally {
      threads.shutdown();
    }
  }

  @Test
  void aShortLivedCertificateIsRenewedAtTwoThirdsOfItsLifetimeWithTheSameKey() throws Exception {
    Map<String, String> all = new ConcurrentHashMap<>();
    try (RecordingAcmeProxy authority = RecordingAcmeProxy.start(pebble)) {
      CertificateRenewer renewer = keeper(authority, all, Runnable::run);
      renewer.renewIfNeeded();
      X509Certificate first = certificate(all);
      clockOffset = Duration.ofMinutes(25);
      renewer.renewIfNeeded();
      assertThat(certificate(all)).isEqualTo(first);
      clockOffset = RENEWED;
      renewer.renewIfNeeded();
      assertThat(certificate(all)).isNotEqualTo(first);
      assertThat(certificate(all).getPublicKey()).isEqualTo(first.getPublicKey());
    }
  }

  @Test
  void renewalFollowsTheCasRenewalWindowAndNamesTheReplacedCertificate() throws Exception {
    Map<String, String> all = new ConcurrentHashMap<>();
    Instant now = Instant.now();
    try (RecordingAcmeProxy authority = RecordingAcmeProxy.start(pebble)) {
      authority.renewal(now.plus(Duration.ofMinutes(50)), now.plus(Duration.ofMinutes(55)));
      CertificateRenewer renewer = keeper(authority, all, Runnable::run);
      renewer.renewIfNeeded();
      X509Certificate first = certificate(all);
      clockOffset = Duration.ofMinutes(45);
      renewer.renewIfNeeded();
      assertThat(certificate(all)).isEqualTo(first);
      // The CA asks for immediate renewal, as before a revocation.
      authority.renewal(now.minus(Duration.ofMinutes(2)), now.minus(Duration.ofMinutes(1)));
      clockOffset = Duration.ofMinutes(47);
      renewer.renewIfNeeded();
      assertThat(certificate(all)).isNotEqualTo(first);
      assertThat(authority.requests())
          .filteredOn(request -> request.path().equals("/order-plz"))
          .extracting(request -> request.payload().contains("\"replaces\""))
          .containsExactly(false, true);
    }
  }

  @Test
  void aNodeThatIsDownCausesNoNewCertificateOrKey() throws Exception {
    Map<String, String> all = new ConcurrentHashMap<>();
    try (RecordingAcmeProxy authority = RecordingAcmeProxy.start(pebble)) {
      names = List.of("a.example.com", NAME);
      keeper(authority, all, Runnable::run).renewIfNeeded();
      String first = all.get(AcmeEntryNames.CERTIFICATE + "a.example.com");
      names = List.of(NAME);
      keeper(authority, all, Runnable::run).renewIfNeeded();
      assertThat(authority.count("/finalize-order/", 200)).isOne();

      clockOffset = RENEWED;
      keeper(authority, all, Runnable::run).renewIfNeeded();
      assertThat(certificate(all).getPublicKey())
          .as("what DNS says of it")
          .isEqualTo(PemCodec.keys(first).getPublic());
    }
  }

  @Test
  void retriesAgainstAFailingCaAreRateLimitedAcrossNodes() throws Exception {
    Map<String, String> all = new ConcurrentHashMap<>();
    try (RecordingAcmeProxy authority = RecordingAcmeProxy.start(pebble)) {
      authority.breakDown("/authZ/");
      CertificateRenewer renewer = keeper(authority, all, Runnable::run);
      renewer.renewIfNeeded();
      int asked = authority.requests().size();
      clockOffset = Duration.ofMinutes(1);
      renewer.renewIfNeeded();
      assertThat(authority.requests()).hasSize(asked);
      // Failovers or restarts.
      for (int other = 0; other < 5; other++) {
        keeper(authority, all, Runnable::run).renewIfNeeded();
      }
      assertThat(authority.count("/authZ/", 503)).isEqualTo(3);

      authority.breakDown("none");
      clockOffset = Duration.ofMinutes(62);
      renewer.renewIfNeeded();
      assertThat(certificate(all)).isNotNull();
      assertThat(authority.count("/order-plz", 201)).isOne();
    }
  }

  @Test
  void renewalResumesAtTheNextCheckAfterTheClusterWasUnavailable() throws Exception {
    Map<String, String> all = new ConcurrentHashMap<>();
    try (RecordingAcmeProxy authority = RecordingAcmeProxy.start(pebble)) {
      AtomicInteger changes = new AtomicInteger();
      CertificateRenewer renewer =
          keeper(
              authority,
              all,
              write -> {
                write.run();
                if (changes.incrementAndGet() == 4) {
                  throw new BlockingCertificateStore.ClusterUnavailableException(
                      new TimeoutException("no majority"));
                }
              });
      renewer.renewIfNeeded();
      renewer.renewIfNeeded();
      assertThat(certificate(all)).isNotNull();
    }
  }
}
