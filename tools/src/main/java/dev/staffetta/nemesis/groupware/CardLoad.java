package dev.staffetta.nemesis.groupware;

import static dev.staffetta.client.LightweightDavClient.card;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.staffetta.client.LightweightDavClient.Reply;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * One address book with a writer, and a client that only follows sync tokens. Each has a thread of
 * its own; a violation is an IOException.
 */
public final class CardLoad {
  private static final int MAX_CARDS = 40;
  private static final int SYNC_LIMIT = 7;

  private final String user;
  private final String book;
  private final Random random;

  /** By path. No name or version is used twice, so a delayed request fails its precondition. */
  private final Map<String, Card> written = new TreeMap<>();

  private final Map<String, String> synced = new TreeMap<>();
  private String token = "";
  private int writes;

  private record Card(String uid, String etag, String body) {}

  public CardLoad(String user, long seed) {
    this.user = user;
    this.book = "/dav/addressbooks/" + user + "/contacts/";
    this.random = new Random(seed);
  }

  public int writes() {
    return writes;
  }

  /** Creates, changes or deletes a card, and reads it back from any node. */
  public void write(DavNodes nodes) throws IOException, InterruptedException {
    Optional<Card> old = written.values().stream().skip(random.nextInt(MAX_CARDS)).findFirst();
    String uid = old.map(Card::uid).orElse("card" + writes);
    String path = book + uid + ".vcf";
    boolean deletes = old.isPresent() && random.nextInt(4) == 0;
    String body =
        deletes ? "" : card(uid, writes + "x".repeat(random.nextInt(50) == 0 ? 300_000 : 1));
    DavNodes.Answer answer =
        nodes.send(
            user,
            node ->
                node.send(
                    deletes ? "DELETE" : "PUT",
                    path,
                    body,
                    old.isPresent() ? "If-Match" : "If-None-Match",
                    old.map(Card::etag).orElse("*")));
    if (!answer.isRepeated() || !Set.of(404, 412).contains(answer.reply().status())) {
      answer.reply().ok();
    }
    Reply read = nodes.read(user, node -> node.send("GET", path, ""));
    if (deletes ? read.status() != 404 : !read.text().equals(body)) {
      throw new IOException(
          "write " + writes + " of " + path + " is not read back: status " + read.status());
    }
    if (deletes) {
      written.remove(path);
    } else {
      written.put(path, new Card(uid, read.etag(), body));
    }
    writes++;
  }

  /**
   * Fetches some changes, and returns whether the token has changed. A failover must not invalidate
   * it.
   */
  public boolean sync(DavNodes nodes) throws IOException, InterruptedException {
    String before = token;
    Reply changes = nodes.read(user, node -> node.sync(book, before, SYNC_LIMIT)).ok();
    synced.putAll(changes.etags());
    synced.values().removeIf(String::isEmpty);
    token = changes.syncToken();
    return !token.equals(before);
  }

  /** The server has exactly what was written, and the syncing client ends with the same. */
  public void check(DavNodes nodes) throws IOException, InterruptedException {
    boolean hasMore = true;
    while (hasMore) {
      hasMore = sync(nodes);
    }
    requireEqual("stored", Maps.transformValues(written, Card::body), nodes.readAll(user, book));
    requireEqual("synced", Maps.transformValues(written, Card::etag), synced);
  }

  /** A load with the present cards, to continue on a restored cluster. */
  public CardLoad snapshot() {
    CardLoad copy = new CardLoad(user, random.nextLong());
    copy.written.putAll(written);
    copy.writes = writes;
    return copy;
  }

  /**
   * A token from after the backup must be refused, even once the restored account has had as many
   * changes.
   */
  public void checkRestored(DavNodes restored, CardLoad atBackup)
      throws IOException, InterruptedException {
    atBackup.check(restored);
    while (atBackup.writes <= writes) {
      atBackup.write(restored);
    }
    Reply stale = restored.read(user, node -> node.sync(book, token, 0));
    if (!stale.text().contains("valid-sync-token")) {
      throw new IOException("a token from after the backup gets status " + stale.status());
    }
    atBackup.check(restored);
  }

  private static void requireEqual(
      String what, Map<String, String> expected, Map<String, String> actual) throws IOException {
    if (!expected.equals(actual)) {
      throw new IOException(
          "the "
              + what
              + " cards differ from those written: "
              + Sets.symmetricDifference(expected.entrySet(), actual.entrySet()).stream()
                  .map(Map.Entry::getKey)
                  .distinct()
                  .toList());
    }
  }
}
