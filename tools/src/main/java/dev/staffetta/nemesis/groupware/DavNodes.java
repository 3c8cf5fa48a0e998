package dev.staffetta.nemesis.groupware;

import dev.staffetta.client.LightweightDavClient;
import dev.staffetta.client.LightweightDavClient.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Sends each request to a random node, and to further ones until it gets an answer other than 503.
 */
public record DavNodes(List<LightweightDavClient> nodes, Duration limit) {
  /** A request that may be repeated. */
  interface Request {
    Reply to(LightweightDavClient node) throws IOException, InterruptedException;
  }

  /** An answer, and whether an earlier attempt may have taken effect. */
  record Answer(Reply reply, boolean isRepeated) {}

  Answer send(String user, Request request) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    for (boolean isRepeated = false; System.nanoTime() - deadline < 0; isRepeated = true) {
      try {
        Reply reply =
            request.to(nodes.get(ThreadLocalRandom.current().nextInt(nodes.size())).as(user));
        if (reply.status() != 503) {
          return new Answer(reply, isRepeated);
        }
      } catch (IOException nodeIsDown) {
        // Another node is tried.
      }
      Thread.sleep(100);
    }
    throw new IOException("no node has served " + user + " for " + limit);
  }

  Reply read(String user, Request request) throws IOException, InterruptedException {
    return send(user, request).reply();
  }

  /** The bodies of a collection's objects, by path. */
  Map<String, String> readAll(String user, String collection)
      throws IOException, InterruptedException {
    Map<String, String> bodies = new TreeMap<>();
    for (String path : read(user, node -> node.list(collection)).ok().etags().keySet()) {
      bodies.put(path, read(user, node -> node.send("GET", path, "")).ok().text());
    }
    return bodies;
  }
}
