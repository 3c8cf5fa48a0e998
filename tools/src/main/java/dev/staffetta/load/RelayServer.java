package dev.staffetta.load;

import java.io.IOException;

/** A server that relays outbound mail. */
interface RelayServer extends AutoCloseable {
  String name();

  /** The submission port. */
  int port();

  /** Whether submission requires authentication. */
  boolean wantsLogin();

  /** CPU time of all its processes so far, in milliseconds. */
  long cpuMillis() throws IOException;

  /** The memory of all the server's processes, counting shared pages once. */
  long memoryBytes() throws IOException;

  @Override
  void close() throws IOException, InterruptedException;
}
