package dev.staffetta.acme;

import java.io.IOException;
import java.net.URI;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.connector.Resource;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeNetworkException;
import org.shredzone.acme4j.exception.AcmeRateLimitedException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Places and resumes ACME certificate orders. Each order is stored with its key as soon as it is
 * placed, so that it can be resumed after a node has died: CAs rate-limit certificates for the same
 * names.
 */
final class AcmeOrders {
  private static final Logger log = LoggerFactory.getLogger(AcmeOrders.class);

  private final BlockingCertificateStore papers;

  AcmeOrders(BlockingCertificateStore papers) {
    this.papers = papers;
  }

  /**
   * What was ordered.
   *
   * @param note where it stands
   * @param keys that the certificate is for
   * @param isOld whether another may have begun to work on it
   */
  record PlacedOrder(String note, Order order, KeyPair keys, boolean isOld) {}

  /**
   * A note: where the order is and its names on a line, its key below.
   *
   * @param place of the order, at the authority
   */
  private record StoredOrder(String place, List<String> names, String keys) {
    static StoredOrder parse(String text) {
      int end = text.indexOf('\n');
      List<String> words = List.of(text.substring(0, end).split(" "));
      return new StoredOrder(words.get(0), words.subList(1, words.size()), text.substring(end + 1));
    }

    String text() {
      return place + " " + String.join(" ", names) + "\n" + keys;
    }
  }

  /**
   * An open order that is for these names, or a new one.
   *
   * @param before the certificate with its key that it is to replace
   */
  PlacedOrder place(Login login, List<String> names, Optional<String> before)
      throws AcmeException, IOException, InterruptedException {
    for (String paper : papers.names(AcmeEntryNames.ORDER)) {
      Optional<StoredOrder> note = papers.read(paper).map(StoredOrder::parse);
      if (note.filter(noted -> noted.names().containsAll(names)).isPresent()) {
        Order order = login.bindOrder(URI.create(note.get().place()).toURL());
        if (isOpen(order, note.get().names().size() == names.size(), before)) {
          log.info("resuming the ACME order for {}", String.join(", ", note.get().names()));
          return new PlacedOrder(paper, order, PemCodec.keys(note.get().keys()), true);
        }
      }
    }
    // The same key as before: what DNS says of it (TLSA) stays right.
    KeyPair keys = before.isPresent() ? PemCodec.keys(before.get()) : PemCodec.newKeys();
    Order order = make(login, names, before);
    String paper = AcmeEntryNames.ORDER + names.get(0);
    papers.write(
        paper,
        new StoredOrder(order.getLocation().toString(), names, PemCodec.text(keys, List.of()))
            .text());
    return new PlacedOrder(paper, order, keys, false);
  }

  /** The certificate is kept: there is nothing to go on with. */
  void close(PlacedOrder placed) throws IOException, InterruptedException {
    papers.delete(placed.note());
  }

  /**
   * Whether an order can still become a certificate.
   *
   * @param isForThese whether it is for no other names: those of a node that is down could not be
   *     shown to be here now
   */
  private static boolean isOpen(Order order, boolean isForThese, Optional<String> before)
      throws AcmeException, IOException {
    try {
      order.fetch();
    } catch (AcmeNetworkException | AcmeRateLimitedException e) {
      throw e;
    } catch (AcmeException e) {
      if (AcmeClient.isUnknownAccount(e)) {
        throw e;
      }
      log.debug("the CA no longer knows an ACME order", e);
      return false;
    }
    return switch (order.getStatus()) {
      case PENDING -> isForThese;
      case READY, PROCESSING -> true;
      // Who died after he had kept the certificate could not close its order.
      case VALID -> before.isEmpty() || !isFor(order, before.get());
      default -> false;
    };
  }

  private static boolean isFor(Order order, String before) throws IOException {
    return order.getCertificate().getCertificate().equals(PemCodec.chain(before).get(0));
  }

  private static Order make(Login login, List<String> names, Optional<String> before)
      throws AcmeException, IOException {
    if (before.isPresent()
        && login.getSession().resourceUrlOptional(Resource.RENEWAL_INFO).isPresent()) {
      X509Certificate replaced = PemCodec.chain(before.get()).get(0);
      try {
        // RFC 9773 5: authorities may let who renews pass their limits.
        return login.newOrder().domains(names).replaces(replaced).create();
      } catch (AcmeRateLimitedException e) {
        throw e;
      } catch (AcmeServerException | IllegalArgumentException e) {
        // RFC 9773 7.4: it was replaced already; or it is another authority's.
        log.debug("cannot name the replaced certificate in an ACME order", e);
      }
    }
    return login.newOrder().domains(names).create();
  }
}
