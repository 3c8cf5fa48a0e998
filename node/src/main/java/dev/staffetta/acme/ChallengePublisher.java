package dev.staffetta.acme;

import dev.staffetta.config.AcmeSettings;
import java.io.IOException;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.shredzone.acme4j.Identifier;
import org.shredzone.acme4j.challenge.Challenge;
import org.shredzone.acme4j.challenge.Dns01Challenge;
import org.shredzone.acme4j.challenge.Http01Challenge;
import org.shredzone.acme4j.challenge.TlsAlpn01Challenge;
import org.shredzone.acme4j.util.KeyPairUtils;

/** Publishes the responses to ACME challenges where the CA looks for them. Blocks. */
final class ChallengePublisher {
  private static final Duration HOOK_TIMEOUT = Duration.ofMinutes(5);

  /** Of a certificate that nobody but the authority sees, and that the library signs by RSA. */
  private static final int RSA_BITS = 2048;

  private final AcmeSettings settings;
  private final BlockingCertificateStore papers;

  ChallengePublisher(AcmeSettings settings, BlockingCertificateStore papers) {
    this.settings = settings;
    this.papers = papers;
  }

  /** The way in which a name is shown to be the cluster's. */
  Class<? extends Challenge> challengeType() {
    return switch (settings.challenge()) {
      case HTTP_01 -> Http01Challenge.class;
      case TLS_ALPN_01 -> TlsAlpn01Challenge.class;
      case DNS_01 -> Dns01Challenge.class;
    };
  }

  /** Lays out an answer; returns when every node has it, or DNS. May be done again. */
  void publish(Identifier name, Challenge challenge) throws IOException, InterruptedException {
    if (challenge instanceof Http01Challenge http) {
      papers.write(AcmeEntryNames.TOKEN + http.getToken(), http.getAuthorization());
    } else if (challenge instanceof TlsAlpn01Challenge tls) {
      KeyPair key = KeyPairUtils.createKeyPair(RSA_BITS);
      papers.write(
          AcmeEntryNames.ALPN + name.getDomain(),
          PemCodec.text(key, List.of(tls.createCertificate(key, name))));
      // Each node looks so often, and TLS cannot wait for one that asks.
      TimeUnit.MILLISECONDS.sleep(AcmeCertificateManager.POLL_INTERVAL.multipliedBy(2).toMillis());
    } else if (challenge instanceof Dns01Challenge dns) {
      hook("add", dns.getRRName(name), dns.getDigest());
    }
  }

  /** Takes it away again, whoever laid it. */
  void withdraw(Identifier name, Challenge challenge) throws IOException, InterruptedException {
    if (challenge instanceof Http01Challenge http) {
      papers.delete(AcmeEntryNames.TOKEN + http.getToken());
    } else if (challenge instanceof TlsAlpn01Challenge) {
      papers.delete(AcmeEntryNames.ALPN + name.getDomain());
    } else if (challenge instanceof Dns01Challenge dns) {
      hook("remove", dns.getRRName(name), dns.getDigest());
    }
  }

  /** The program gets what to do, the record's name and its text; it returns when DNS has it. */
  private void hook(String action, String record, String text)
      throws IOException, InterruptedException {
    String program = settings.dnsHook().orElseThrow().toString();
    Process process =
        new ProcessBuilder(program, action, record, text)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    process.getOutputStream().close();
    if (!process.waitFor(HOOK_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new IOException(program + " has not ended after " + HOOK_TIMEOUT);
    }
    if (process.exitValue() != 0) {
      throw new IOException(
          "'%s %s %s …' ended with exit code %d"
              .formatted(program, action, record, process.exitValue()));
    }
  }
}
