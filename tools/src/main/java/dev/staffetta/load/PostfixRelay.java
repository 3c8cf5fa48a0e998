package dev.staffetta.load;

import dev.staffetta.core.model.DkimAlgorithm;
import dev.staffetta.ports.wire.FreePorts;
import dev.staffetta.process.DaemonProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;

/** {@link Postfix} as a relay to the benchmark's destinations, with OpenDKIM as its milter. */
final class PostfixRelay implements RelayServer {
  private final DaemonProcess signer;
  private final Postfix postfix;

  /** Starts Postfix in an empty, absolute directory that its user can access. */
  PostfixRelay(Path directory, SinkDestinations destinations)
      throws IOException, InterruptedException {
    StringBuilder transport = new StringBuilder();
    destinations
        .ports()
        .forEach((domain, to) -> transport.append(domain + " smtp:[127.0.0.1]:" + to + "\n"));
    Path map = Files.writeString(directory.resolve("transport"), transport);
    int milterPort = FreePorts.take();
    signer = startSigner(directory, milterPort);
    postfix =
        new Postfix(
            directory,
            """
            myhostname = relay.example.com
            transport_maps = texthash:%s
            relay_domains = texthash:%s
            smtpd_milters = inet:127.0.0.1:%d
            """
                .formatted(map, map, milterPort));
  }

  private static DaemonProcess startSigner(Path directory, int port)
      throws IOException, InterruptedException {
    byte[] der = DkimAlgorithm.RSA_SHA256.generate().getPrivate().getEncoded();
    Path key =
        Files.writeString(
            directory.resolve("dkim.key"),
            "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
                .formatted(Base64.getMimeEncoder().encodeToString(der)));
    Path pidFile = directory.resolve("opendkim.pid");
    Path settings =
        Files.writeString(
            directory.resolve("opendkim.conf"),
            """
        Mode s
        Domain example.com
        Selector load
        Canonicalization relaxed/relaxed
        KeyFile %s
        RequireSafeKeys no
        Socket inet:%d@127.0.0.1
        PidFile %s
        """
                .formatted(key, port, pidFile));
    DaemonProcess daemon =
        DaemonProcess.stoppedBySignal(
            "opendkim -x \"$1\"", settings, directory.resolve("opendkim.out"), pidFile);
    daemon.awaitListener(port);
    return daemon;
  }

  @Override
  public String name() {
    return "Postfix + OpenDKIM";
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
    return postfix.cpuMillis() + signer.cpuMillis();
  }

  @Override
  public long memoryBytes() throws IOException {
    return postfix.memoryBytes() + signer.memoryBytes();
  }

  @Override
  public void close() throws IOException, InterruptedException {
    try (signer) {
      postfix.close();
    }
  }
}
