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
final class Orders {
  private static final Logger log = LoggerFactory.getLogger(Orders.class);

  private final Papers papers;

  Orders(Papers papers) {
    this.papers = papers;
  }

  /**
   * What was ordered.
   *
   * @param note where it stands
   * @param keys that the certificate is for
   * @param isOld whether another may have begun to work on it
   */
  record Placed(String note, Order order, KeyPair keys, boolean isOld) {}

  /**
   * A note: where the order is and its names on a line, its key below.
   *
   * @param place of the order, at the authority
   */
  private record Note(String place, List<String> names, String keys) {
    static Note parse(String text) {
      int end = text.indexOf('\n');
      List<String> words = List.of(text.substring(0, end).split(" "));
      return new Note(words.get(0), words.subList(1, words.size()), text.substring(end + 1));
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
  Placed place(Login login, List<String> names, Optional<String> before)
      throws AcmeException, IOException, InterruptedException {
    for (String paper : papers.names(PaperNames.ORDER)) {
      Optional<Note> note = papers.read(paper).map(Note::parse);
      if (note.filter(noted -> noted.names().containsAll(names)).isPresent()) {
        Order order = login.bindOrder(URI.create(note.get().place()).toURL());
        if (isOpen(order, note.get().names().size() == names.size(), before)) {
          log.info("goes on with an order for {}", String.join(", ", note.get().names()));
          return new Placed(paper, order, Pem.keys(note.get().keys()), true);
        }
      }
    }
    // The same key as before: what DNS says of it (TLSA) stays right.
    KeyPair keys = before.isPresent() ? Pem.keys(before.get()) : Pem.newKeys();
    Order order = make(login, names, before);
    String paper = PaperNames.ORDER + names.get(0);
    papers.keep(
        paper, new Note(order.getLocation().toString(), names, Pem.text(keys, List.of())).text());
    return new Placed(paper, order, keys, false);
  }

  /** The certificate is kept: there is nothing to go on with. */
  void close(Placed placed) throws IOException, InterruptedException {
    papers.drop(placed.note());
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
      if (Authority.isUnknownAccount(e)) {
        throw e;
      }
      log.debug("the authority knows an order no more", e);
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
    return order.getCertificate().getCertificate().equals(Pem.chain(before).get(0));
  }

  private static Order make(Login login, List<String> names, Optional<String> before)
      throws AcmeException, IOException {
    if (before.isPresent()
        && login.getSession().resourceUrlOptional(Resource.RENEWAL_INFO).isPresent()) {
      X509Certificate replaced = Pem.chain(before.get()).get(0);
      try {
        // RFC 9773 5: authorities may let who renews pass their limits.
        return login.newOrder().domains(names).replaces(replaced).create();
      } catch (AcmeRateLimitedException e) {
        throw e;
      } catch (AcmeServerException | IllegalArgumentException e) {
        // RFC 9773 7.4: it was replaced already; or it is another authority's.
        log.debug("an order cannot say what it replaces", e);
      }
    }
    return login.newOrder().domains(names).create();
  }
}
