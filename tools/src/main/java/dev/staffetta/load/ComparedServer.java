package dev.staffetta.load;

import dev.staffetta.client.SmtpClient;
import java.io.IOException;
import java.time.Duration;

/** A server that receives mail for accounts, and lets them read it. */
interface ComparedServer extends AutoCloseable {
  Duration REPLY_TIMEOUT = Duration.ofMinutes(5);

  /** Describes how the server's code is compiled. */
  String compilers() throws IOException;

  /** The server's ports and accounts. */
  TargetServer target();

  int pop3Port();

  /** A connection for filling mailboxes: a message is in its mailbox when it is acknowledged. */
  default SmtpClient connectForFilling(int connection) throws IOException {
    return new SmtpClient(target().smtp(connection), REPLY_TIMEOUT);
  }

  /** How much of the requested warm-up it needs. */
  default Duration warmUp(Duration requested) {
    return requested;
  }

  /** Waits until the acknowledged mail has left its queue, if it has one. */
  default void awaitEmptyQueue() throws IOException, InterruptedException {}

  /** CPU time of all its processes so far, in milliseconds. */
  long cpuMillis() throws IOException;

  /** Afterwards no process has an account in memory. The kernel's page cache stays. */
  void restart() throws IOException, InterruptedException;

  @Override
  void close() throws IOException, InterruptedException;
}
