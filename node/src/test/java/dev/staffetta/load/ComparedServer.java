package dev.staffetta.load;

import java.io.IOException;

/** A server that takes mail for people, and lets them read it. */
interface ComparedServer extends AutoCloseable {
  String name();

  /** Its ports for SMTP and IMAP, and who has a mailbox there. */
  TargetServer target();

  int pop3Port();

  /** Whether no mail waits in files to be delivered, as far as that is seen from outside. */
  boolean isQueueEmpty() throws IOException;

  /** Processor time of all its processes so far, in milliseconds. */
  long cpuMillis() throws IOException;

  @Override
  void close() throws IOException, InterruptedException;
}
