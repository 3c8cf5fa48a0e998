package dev.staffetta.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import dev.staffetta.dav.Cards;
import dev.staffetta.dav.DavClient;
import dev.staffetta.dav.DavRequest;
import dev.staffetta.dav.MemoryDav;
import dev.staffetta.dav.card.CardDav;
import dev.staffetta.ports.groupware.CollectionKind;
import org.apache.pekko.util.ByteString;

/**
 * DAV requests of one user, separated by {@link Inputs#DIVIDER}: a method and a path, header lines,
 * an empty line and a body. {@code HOME/} stands for the address book home.
 */
final class DavTarget implements FuzzTarget {
  private static final int MAX_REQUESTS = 8;

  @Override
  public void run(ByteString input) {
    MemoryDav server = new MemoryDav(new CardDav());
    DavClient client = server.user("alice");
    server.user("bob");
    String home = client.home(CollectionKind.ADDRESS_BOOK);
    client
        .put(client.addressBook() + "a", Cards.card("a", "FN:Ann", "TEL;TYPE=WORK:1"))
        .expect(201);
    for (String request :
        Splitter.on(Inputs.DIVIDER)
            .limit(MAX_REQUESTS)
            .split(Inputs.octets(input).replace("HOME/", home))) {
      send(client, request);
    }
    // Whatever was stored must still be readable.
    assertThat(client.send("PROPFIND", home, "").hrefs()).contains(client.addressBook());
    client
        .report(
            client.addressBook(),
            "<card:addressbook-query><d:prop><card:address-data/></d:prop></card:addressbook-query>")
        .hrefs();
  }

  private static void send(DavClient client, String request) {
    String[] parts = request.split("\n\n", 2);
    String[] start = parts[0].lines().findFirst().orElse("").split(" ", 2);
    ByteString body = Inputs.bytes(parts.length < 2 ? "" : DavClient.withPrefixes(parts[1]));
    // The HTTP layer refuses these.
    if (start.length < 2
        || parts[0].length() > 8192
        || body.size() > DavRequest.maxBodySizeInBytes(start[0])) {
      return;
    }
    DavClient.Reply reply =
        client.send(
            start[0],
            start[1],
            body,
            parts[0].lines().skip(1).filter(line -> line.contains(":")).toArray(String[]::new));
    assertThat(reply.status()).as(reply::text).isNotEqualTo(503);
    if (reply.header("Content-Type").startsWith("application/xml")) {
      assertThat(reply.xml().name().getNamespaceURI()).isNotEmpty();
    }
  }
}
