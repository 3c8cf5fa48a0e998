package dev.staffetta.acme;

import dev.staffetta.config.AcmeSettings;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.RenewalInfo;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.Challenge;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client that talks to an ACME CA on behalf of the cluster's account. Blocks; not thread-safe.
 */
final class AcmeClient {
  private static final Logger log = LoggerFactory.getLogger(AcmeClient.class);

  /** For a look at a name, and for a certificate: authorities may be busy. */
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final AcmeSettings settings;
  private final AcmeAccount account;
  private final AcmeOrders orders;
  private final ChallengePublisher answers;

  AcmeClient(AcmeSettings settings, BlockingCertificateStore papers) {
    this.settings = settings;
    this.account = new AcmeAccount(settings, papers);
    this.orders = new AcmeOrders(papers);
    this.answers = new ChallengePublisher(settings, papers);
  }

  /**
   * What was issued.
   *
   * @param text certificates with a key
   */
  record IssuedCertificate(String text, AcmeOrders.PlacedOrder placed) {}

  /**
   * A certificate for these names, or for more. Once it is kept {@link #close} is to be called;
   * where a node dies before, the next one to ask gets the same.
   *
   * @param before what it replaces
   */
  IssuedCertificate issue(List<String> names, Optional<String> before)
      throws AcmeException, IOException, InterruptedException {
    AcmeOrders.PlacedOrder placed = placed(names, before);
    Order order = placed.order();
    List<Authorization> answered = new ArrayList<>();
    try {
      for (Authorization authorization : order.getAuthorizations()) {
        if (authorization.getStatus() != Status.VALID) {
          answered.add(authorization);
          show(authorization);
        } else if (placed.isOld()) {
          answered.add(authorization);
        }
      }
      if (order.waitUntilReady(TIMEOUT) == Status.READY) {
        order.execute(placed.keys());
      }
      if (order.waitForCompletion(TIMEOUT) != Status.VALID) {
        throw new IOException("no certificate: " + reason(order.getError()));
      }
      return new IssuedCertificate(
          PemCodec.text(placed.keys(), order.getCertificate().getCertificateChain()), placed);
    } finally {
      takeAway(answered);
    }
  }

  /** What was issued is kept. */
  void close(IssuedCertificate issued) throws IOException, InterruptedException {
    orders.close(issued.placed());
  }

  private AcmeOrders.PlacedOrder placed(List<String> names, Optional<String> before)
      throws AcmeException, IOException, InterruptedException {
    try {
      return orders.place(account.login(), names, before);
    } catch (AcmeServerException e) {
      if (!isUnknownAccount(e)) {
        throw e;
      }
      account.forgetLocation();
      return orders.place(account.login(), names, before);
    }
  }

  /** RFC 8555 6.7: authorities for trials forget who was there. */
  static boolean isUnknownAccount(AcmeException e) {
    return e instanceof AcmeServerException said
        && said.getType().toString().endsWith(":accountDoesNotExist");
  }

  private void show(Authorization authorization)
      throws AcmeException, IOException, InterruptedException {
    String name = authorization.getIdentifier().getDomain();
    Challenge challenge =
        authorization
            .findChallenge(answers.challengeType())
            .orElseThrow(
                () ->
                    new IOException(
                        "%s does not offer to validate %s by %s; choose another tls.acme.challenge"
                            .formatted(
                                settings.directory().orElseThrow().getHost(),
                                name,
                                settings.challenge().name().toLowerCase(Locale.ROOT))));
    answers.publish(authorization.getIdentifier(), challenge);
    // Else who asked before has said so, and died.
    if (challenge.getStatus() == Status.PENDING) {
      challenge.trigger();
    }
    if (challenge.waitForCompletion(TIMEOUT) != Status.VALID) {
      throw new IOException(name + " failed ACME validation: " + reason(challenge.getError()));
    }
  }

  private static String reason(Optional<Problem> problem) {
    return problem.map(Problem::toString).orElse("no reason is given");
  }

  private void takeAway(List<Authorization> answered) throws InterruptedException {
    for (Authorization one : answered) {
      try {
        Optional<? extends Challenge> challenge = one.findChallenge(answers.challengeType());
        if (challenge.isPresent()) {
          answers.withdraw(one.getIdentifier(), challenge.get());
        }
      } catch (IOException e) {
        log.warn("cannot remove an ACME challenge response: {}", e.getMessage());
      }
    }
  }

  /** What the authority says of a certificate's renewal (RFC 9773 4). */
  RenewalInfo renewal(X509Certificate certificate)
      throws AcmeException, IOException, InterruptedException {
    RenewalInfo info = account.login().bindRenewalInfo(certificate);
    info.fetch();
    return info;
  }
}
