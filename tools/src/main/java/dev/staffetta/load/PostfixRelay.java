package dev.staffetta.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** {@link Postfix} as a relay to the benchmark's destinations. */
final class PostfixRelay implements RelayServer {
  private final Postfix postfix;

  /** Starts Postfix in an empty, absolute directory that its user can access. */
  PostfixRelay(Path directory, SinkDestinations destinations)
      throws IOException, InterruptedException {
    StringBuilder transport = new StringBuilder();
    destinations
        .ports()
        .forEach((domain, to) -> transport.append(domain + " smtp:[127.0.0.1]:" + to + "\n"));
    Path map = Files.writeString(directory.resolve("transport"), transport);
    postfix =
        new Postfix(
            directory,
            """
            myhostname = relay.example.com
            transport_maps = texthash:%s
            relay_domains = texthash:%s
            """
                .formatted(map, map));
  }

  @Override
  public String name() {
    return "Postfix";
  }

  @Override
  public int port() {
    return postfix.port();
  }

  @Override
  public boolean wantsLogin() {
    return false;
  }

  @Override
  public long cpuMillis() throws IOException {
    return postfix.cpuMillis();
  }

  @Override
  public long memoryBytes() throws IOException {
    return postfix.memoryBytes();
  }

  @Override
  public void close() throws IOException, InterruptedException {
    postfix.close();
  }
}
