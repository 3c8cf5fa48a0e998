package dev.staffetta.migrate.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.collect.Lists;
import dev.staffetta.migrate.source.MailSource.Item;
import dev.staffetta.migrate.source.MailSource.ItemSink;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Fetches messages with one pipelined command each, so that they arrive in order and an error
 * concerns one of them. A message over which the server drops the connection twice is skipped.
 */
final class ImapMessageReader implements MailSource.ItemReader {
  private static final int PIPELINE_DEPTH = 32;

  /** Gives the session in which the folder is open. */
  interface Sessions {
    /**
     * @param isLost whether the last one failed, so that a new one is needed
     */
    ImapSourceSession get(boolean isLost) throws IOException;
  }

  private final Sessions sessions;

  ImapMessageReader(Sessions sessions) {
    this.sessions = sessions;
  }

  @Override
  public void read(List<Item> items, boolean headerOnly, ItemSink sink) throws IOException {
    Deque<Item> todo = new ArrayDeque<>(items);
    ImapSourceSession session = sessions.get(false);
    boolean isRetry = false;
    while (!todo.isEmpty()) {
      Map<String, Item> pending = new LinkedHashMap<>();
      try {
        fetch(session, todo, pending, isRetry ? 1 : Integer.MAX_VALUE, headerOnly, sink);
        isRetry = false;
      } catch (IOException lost) {
        Lists.reverse(List.copyOf(pending.values())).forEach(todo::addFirst);
        session = sessions.get(true);
        if (isRetry && !pending.isEmpty()) {
          sink.skip(todo.remove(), SourceText.reason(lost));
        }
        isRetry = !isRetry;
      } catch (RuntimeException sinkFailed) {
        // The session has responses pending; the next command on it notices and reconnects.
        session.close();
        throw sinkFailed;
      }
    }
  }

  /**
   * @param pending by tag, the messages that were requested and have not arrived
   */
  private static void fetch(
      ImapSourceSession session,
      Deque<Item> todo,
      Map<String, Item> pending,
      int limit,
      boolean headerOnly,
      ItemSink sink)
      throws IOException {
    int sent = 0;
    int unanswered = 0;
    while (unanswered > 0 || (sent < limit && !todo.isEmpty())) {
      for (; unanswered < PIPELINE_DEPTH && sent < limit && !todo.isEmpty(); sent++, unanswered++) {
        String tag =
            session.send(
                "UID FETCH "
                    + todo.element().original().uid()
                    + (headerOnly ? " (UID BODY.PEEK[HEADER])" : " (UID BODY.PEEK[])"));
        pending.put(tag, todo.remove());
      }
      String response = session.read((before, content) -> deliver(pending, before, content, sink));
      ImapValue value = ImapValue.parse(response);
      ImapValue body = value.get(3).get(headerOnly ? "BODY[HEADER]" : "BODY[]");
      if (!response.startsWith("*")) {
        unanswered--;
        Item missing = pending.remove(value.get(0).text());
        if (missing != null) {
          sink.skip(
              missing,
              value.get(1).is("OK")
                  ? "the server no longer has it"
                  : "the server cannot read it: " + ImapSourceSession.textOf(response));
        }
      } else if (!body.isAtom()) {
        deliver(pending, value, out -> out.write(body.text().getBytes(ISO_8859_1)), sink);
      }
    }
  }

  /** The UID may follow the literal; then it is the oldest request that is answered. */
  private static void deliver(
      Map<String, Item> pending, ImapValue response, MailSource.Content content, ItemSink sink)
      throws IOException {
    long uid = SourceText.uid(response.get(3).get("UID").text());
    Optional<Map.Entry<String, Item>> request =
        pending.entrySet().stream()
            .filter(entry -> uid == 0 || entry.getValue().original().uid() == uid)
            .findFirst();
    if (request.isEmpty()) {
      content.writeTo(OutputStream.nullOutputStream());
    } else {
      sink.accept(request.get().getValue(), content);
      pending.remove(request.get().getKey());
    }
  }
}
