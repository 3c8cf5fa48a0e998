package dev.staffetta.migrate.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.staffetta.migrate.source.MailSource.Item;
import dev.staffetta.migrate.source.MailSource.ItemSink;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Fetches messages in the order given, since a message that is overtaken cannot keep its UID.
 *
 * <p>One command asks for many messages. Commands are not pipelined: Dovecot answers those out of
 * order. After any irregularity the next message is fetched alone, so that an error concerns only
 * it. A message over which the server drops the connection twice is skipped.
 */
final class ImapMessageReader implements MailSource.ItemReader {
  private static final int MESSAGES_PER_COMMAND = 256;

  /** Gives the session in which the folder is open. */
  interface Sessions {
    /**
     * Returns it.
     *
     * @param isLost whether the last one failed, so that a new one is needed
     */
    ImapSourceSession get(boolean isLost) throws IOException;
  }

  private final Sessions sessions;

  /** Becomes 1 if the server names a message's UID only after its content. */
  private int maxCount = MESSAGES_PER_COMMAND;

  ImapMessageReader(Sessions sessions) {
    this.sessions = sessions;
  }

  @Override
  public void read(List<Item> items, boolean headerOnly, ItemSink sink) throws IOException {
    ImapSourceSession session = sessions.get(false);
    boolean isRetry = false;
    int count = maxCount;
    for (int next = 0; next < items.size(); ) {
      Deque<Item> pending = ascending(items, next, count);
      int asked = pending.size();
      Optional<String> failure;
      try {
        failure = Optional.of(fetch(session, pending, headerOnly, sink)).filter(text -> asked == 1);
        isRetry = false;
      } catch (IOException lost) {
        session = sessions.get(true);
        failure = isRetry ? Optional.of(SourceText.reason(lost)) : Optional.empty();
        isRetry = !isRetry && !pending.isEmpty();
      } catch (RuntimeException sinkFailed) {
        // The session has responses pending; the next command on it notices and reconnects.
        session.close();
        throw sinkFailed;
      }
      count = pending.isEmpty() ? Math.min(2 * count, maxCount) : 1;
      if (failure.isPresent() && !pending.isEmpty()) {
        sink.skip(pending.remove(), failure.get());
      }
      next += asked - pending.size();
    }
  }

  private static Deque<Item> ascending(List<Item> items, int from, int count) {
    Deque<Item> some = new ArrayDeque<>();
    for (Item item : items.subList(from, Math.min(items.size(), from + count))) {
      if (!some.isEmpty() && item.original().uid() < some.getLast().original().uid()) {
        break;
      }
      some.add(item);
    }
    return some;
  }

  /** Takes the messages that arrive in order out of {@code pending}; returns why others did not. */
  private String fetch(
      ImapSourceSession session, Deque<Item> pending, boolean headerOnly, ItemSink sink)
      throws IOException {
    String section = headerOnly ? "[HEADER]" : "[]";
    String uids =
        pending.stream()
            .map(item -> Long.toString(item.original().uid()))
            .collect(Collectors.joining(","));
    boolean isSingle = pending.size() == 1;
    ImapSourceSession.BodyHandler bodies =
        (before, content) -> {
          long uid = SourceText.uid(before.get(3).get("UID").text());
          maxCount = uid == 0 ? 1 : maxCount;
          if (!pending.isEmpty()
              && (uid == 0 ? isSingle : uid == pending.element().original().uid())) {
            sink.accept(pending.element(), content);
            pending.remove();
          } else {
            content.writeTo(OutputStream.nullOutputStream());
          }
        };
    String tag = session.send("UID FETCH " + uids + " (UID BODY.PEEK" + section + ")");
    while (true) {
      String response = session.read(bodies);
      ImapValue value = ImapValue.parse(response);
      if (value.get(0).is(tag)) {
        return value.get(1).is("OK")
            ? "the server no longer has it"
            : "the server cannot read it: " + ImapSourceSession.textOf(response);
      }
      ImapValue quoted = value.get(3).get("BODY" + section);
      if (!quoted.isAtom()) {
        bodies.accept(value, out -> out.write(quoted.text().getBytes(ISO_8859_1)));
      }
    }
  }
}
