package dev.staffetta.acme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.staffetta.config.ListenerService;
import dev.staffetta.node.TestCluster;
import dev.staffetta.node.TestNode;
import dev.staffetta.relay.route.ZoneServer;
import dev.staffetta.wire.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node gets its certificates from Pebble, a test ACME CA. Needs its Debian package. */
@Tag("cluster")
@Tag("release")
class PebbleTest {
  @TempDir private Path directory;
  private final ZoneServer zone = ZoneServer.start();
  private final DnsHook hook = DnsHook.start(zone);
  private int httpPort;
  private int httpsPort;
  private Pebble pebble;

  @BeforeEach
  void start() throws Exception {
    List<Integer> ports = FreePorts.take(2);
    httpPort = ports.get(0);
    httpsPort = ports.get(1);
    for (String name : List.of("mail.example.com", "autoconfig.example.com")) {
      zone.add(name, "A", Pebble.ADDRESS);
    }
    pebble = Pebble.start(directory, zone, httpPort, httpsPort, Duration.ofDays(90));
  }

  @AfterEach
  void stop() {
    if (pebble != null) {
      pebble.close();
    }
    hook.close();
    zone.close();
  }

  private TestNode node(String challenge) throws Exception {
    return TestNode.start(
        directory.resolve("data"),
        """
        staffetta {
          listeners.http { address = "%1$s", port = %2$d }
          listeners.web { address = "%1$s", port = %3$d }
          domains.addresses = ["%1$s"]
          relay.dns { servers = ["%4$s"], allowed-networks = ["127.0.0.0/8"] }
          tls.acme {
            directory = "%5$s"
            ca = "%6$s/server.crt"
            challenge = %7$s
            dns-hook = "%8$s"
          }
        }
        """
            .formatted(
                Pebble.ADDRESS,
                httpPort,
                httpsPort,
                zone.setting(),
                pebble.directory(),
                directory,
                challenge,
                challenge.equals("dns-01") ? hook.program(directory) : ""));
  }

  /** The issuer and names of the certificate that the node presents for a host name. */
  private String shown(TestNode node, String name) {
    try (SSLSocket socket =
        (SSLSocket)
            anybody()
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), node.port(ListenerService.IMAPS))) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setServerNames(List.of(new SNIHostName(name)));
      socket.setSSLParameters(parameters);
      socket.startHandshake();
      X509Certificate certificate = (X509Certificate) socket.getSession().getPeerCertificates()[0];
      return certificate.getIssuerX500Principal() + " " + certificate.getSubjectAlternativeNames();
    } catch (IOException | GeneralSecurityException e) {
      return e.toString();
    }
  }

  /** Trusts every server certificate. */
  static SSLContext anybody() throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    TrustManager all =
        new X509TrustManager() {
          @Override
          public void checkClientTrusted(X509Certificate[] chain, String type) {}

          @Override
          public void checkServerTrusted(X509Certificate[] chain, String type) {}

          @Override
          public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
          }
        };
    context.init(null, new TrustManager[] {all}, new SecureRandom());
    return context;
  }

  @ParameterizedTest
  @CsvSource({"http-01", "tls-alpn-01", "dns-01"})
  void eachNameGetsACertificateThatOutlivesTheProcess(String challenge) throws Exception {
    try (TestNode node = node(challenge)) {
      await()
          .atMost(Duration.ofSeconds(90))
          .untilAsserted(
              () -> {
                assertThat(shown(node, "mail.example.com")).contains("Pebble", "mail.example.com");
                assertThat(shown(node, "autoconfig.example.com"))
                    .contains("Pebble", "autoconfig.example.com")
                    .doesNotContain("mta-sts");
              });
    }
    assertThat(hook.left()).as("records that nobody needs any more").isEmpty();
    pebble.close();
    try (TestNode node = node(challenge)) {
      // Served right from the start.
      assertThat(shown(node, "unknown.example")).contains("Pebble", "mail.example.com");
    }
  }

  @Test
  void anotherNodeResumesTheOrderOfAStoppedNodeAndAllServeTheCertificate() throws Exception {
    CountDownLatch ordered = new CountDownLatch(1);
    CountDownLatch stopped = new CountDownLatch(1);
    try (RecordingAcmeProxy authority = RecordingAcmeProxy.start(pebble)) {
      authority.onStep(
          () -> {
            if (authority.count("/order-plz", 201) > 0) {
              ordered.countDown();
              Uninterruptibles.awaitUninterruptibly(stopped);
            }
            return true;
          });
      Path ca = authority.ca(directory);
      for (int number = 1; number <= 3; number++) {
        zone.add("node" + number + ".example.com", "A", "127.0.0.1" + number);
      }
      try (TestCluster cluster =
          TestCluster.start(
              directory.resolve("cluster"),
              3,
              number ->
                  """
                  staffetta {
                    store.partitions = 2
                    node.host-name = "node%1$d.example.com"
                    listeners.http { address = "127.0.0.1%1$d", port = %2$d }
                    domains.addresses = ["127.0.0.1%1$d"]
                    relay.dns { servers = ["%3$s"], allowed-networks = ["127.0.0.0/8"] }
                    tls.acme { directory = "%4$s", ca = "%5$s" }
                  }
                  """
                      .formatted(number, httpPort, zone.setting(), authority.directory(), ca))) {
        assertThat(ordered.await(4, TimeUnit.MINUTES)).isTrue();
        int asking =
            IntStream.rangeClosed(1, 3)
                .filter(number -> cluster.node(number).leads(0))
                .findFirst()
                .orElseThrow();
        cluster.stop(asking);
        stopped.countDown();
        String[] others =
            IntStream.rangeClosed(1, 3)
                .filter(number -> number != asking)
                .mapToObj(number -> "node" + number + ".example.com")
                .toArray(String[]::new);
        await()
            .atMost(Duration.ofMinutes(4))
            .untilAsserted(
                () ->
                    assertThat(cluster.nodes())
                        .allSatisfy(
                            node ->
                                assertThat(shown(node, others[0]))
                                    .contains("Pebble")
                                    .contains(others)));
      }
      assertThat(authority.count("/sign-me-up", 201)).as("accounts").isOne();
    }
  }

  @Test
  void theDefaultRenewalTimeIsTwoThirdsOfTheLifetime() throws Exception {
    X509Certificate certificate = AcmeServerCertificate.certificate(directory);
    Duration life =
        Duration.between(
            certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant());
    assertThat(
            Duration.between(
                certificate.getNotBefore().toInstant(), RenewalSchedule.twoThirds(certificate)))
        .isEqualTo(life.multipliedBy(2).dividedBy(3));
  }
}
