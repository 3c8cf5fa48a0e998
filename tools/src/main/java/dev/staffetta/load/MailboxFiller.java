package dev.staffetta.load;

import dev.staffetta.client.SmtpClient;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/** Fills mailboxes before a measurement, without using IMAP or POP3. */
final class MailboxFiller {
  private static final int CONNECTIONS = 16;

  private MailboxFiller() {}

  /** Delivers this many {@link ReceivedMailGenerator} messages to each account. */
  static void deliver(ComparedServer server, List<String> accounts, int messagesEach)
      throws InterruptedException, ExecutionException {
    int count = accounts.size() * messagesEach;
    AtomicInteger next = new AtomicInteger();
    Parallel.run(
        CONNECTIONS,
        connection -> {
          try (SmtpClient smtp = server.connectForFilling(connection)) {
            for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
              smtp.send(
                  CountedSmtpLoad.SENDER,
                  List.of(accounts.get(i % accounts.size())),
                  ReceivedMailGenerator.numbered(i));
            }
          }
          return connection;
        });
  }
}
