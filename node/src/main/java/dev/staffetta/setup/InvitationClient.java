package dev.staffetta.setup;

import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.config.NodeAddress;
import dev.staffetta.listen.OwnerOnlyFile;
import dev.staffetta.listen.PeerCertificateProvider;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManager;

/**
 * Redeems an invitation on a new machine. What it receives from the cluster is written before the
 * settings, so a machine that has settings has everything.
 */
public final class InvitationClient {
  /** Where nodes answer: the invitation's id follows. */
  public static final String PATH = "/.well-known/staffetta/join/";

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** One that is further off has signatures and certificates that others do not believe yet. */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);

  /** For one node to take a connection. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  private final Invitation invitation;

  public InvitationClient(Invitation invitation) {
    this.invitation = invitation;
  }

  /** The address of this machine that the inviter sees, under which other nodes reach it too. */
  public String ownAddress() throws SetupException {
    NodeAddress inviter = invitation.inviter();
    InetSocketAddress there = new InetSocketAddress(inviter.host(), inviter.port());
    if (there.isUnresolved()) {
      throw new SetupException(
          "cannot resolve " + inviter.host() + ", which invited this machine; add it to DNS");
    }
    try (Socket socket = new Socket()) {
      socket.connect(there, (int) TIMEOUT.toMillis());
      return socket.getLocalAddress().getHostAddress().replaceFirst("%.*", "");
    } catch (IOException e) {
      throw new SetupException(
          "cannot reach %s, which invited this machine: %s; is its node running, and the port open?"
              .formatted(inviter, FailureDescription.of(e)),
          e);
    }
  }

  /** Asks for what a node needs, and writes what is secret of it into the data directory. */
  public NodeSetupOptions join(NodeSetupOptions machine) throws SetupException {
    try {
      InviterResponse answer = ask(JoiningMachineId.of(machine.data()));
      checkClockSkew(answer.date(), Instant.now());
      JoinConfiguration welcome = answer.welcome();
      requireReachable(welcome.seeds().stream().map(NodeAddress::parse).toList());
      write(machine.data().resolve(PeerCertificateProvider.SHARED_KEY), welcome.clusterKey());
      write(machine.data().resolve("admin-token"), welcome.adminToken());
      write(machine.data().resolve("metrics-token"), welcome.metricsToken());
      return machine.withCluster(welcome);
    } catch (IOException e) {
      throw new SetupException(
          "cannot join: " + FailureDescription.of(e) + "; fix it and run the command again", e);
    }
  }

  private static void write(Path file, String text) throws IOException, SetupException {
    OwnerOnlyFile.createIfMissing(file, text);
    if (!Files.readString(file).equals(text)) {
      throw new SetupException(
          file
              + " is of another cluster; move "
              + file.getParent()
              + " away if its mail is not needed, or name another directory with --data");
    }
  }

  /**
   * What the inviter says.
   *
   * @param date by its clock (RFC 9110 6.6.1)
   */
  private record InviterResponse(Optional<String> date, JoinConfiguration welcome) {}

  /**
   * Asks, and forgets the machine's name only where nobody can have noted it: whatever else went
   * wrong, the invitation may be this machine's by now, and good for no other name.
   */
  private InviterResponse ask(JoiningMachineId machine) throws IOException, SetupException {
    InvitationCipher seal = new InvitationCipher(invitation.secret());
    URI there = URI.create("https://" + invitation.inviter() + PATH + seal.id());
    HttpRequest request =
        HttpRequest.newBuilder(there)
            .timeout(TIMEOUT)
            .POST(
                BodyPublishers.ofByteArray(
                    seal.encrypt(InvitationCipher.Direction.REQUEST, machine.name())))
            .build();
    try {
      HttpResponse<byte[]> response = client().send(request, BodyHandlers.ofByteArray());
      if (response.statusCode() == HttpURLConnection.HTTP_NOT_FOUND) {
        machine.delete();
      }
      requireWelcome(response.statusCode());
      return new InviterResponse(
          response.headers().firstValue("date"),
          AdminJson.read(
              seal.decrypt(InvitationCipher.Direction.ANSWER, response.body()),
              JoinConfiguration.class));
    } catch (ConnectException | HttpConnectTimeoutException e) {
      machine.delete();
      throw e;
    } catch (SSLHandshakeException e) {
      machine.delete();
      throw anotherProgram(e);
    } catch (IllegalArgumentException | SSLException e) {
      throw anotherProgram(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private SetupException anotherProgram(Exception cause) {
    return new SetupException(
        invitation.inviter()
            + " is not the node that invited this machine: another program answers there; make"
            + " another invitation with 'staffetta node invite'",
        cause);
  }

  private void requireWelcome(int status) throws SetupException {
    if (status == HttpURLConnection.HTTP_NOT_FOUND) {
      throw new SetupException(
          "the invitation is no longer valid: it is for one machine, for an hour, and"
              + " until the node that issued it stops; create another with 'staffetta node"
              + " invite'");
    }
    if (status != HttpURLConnection.HTTP_OK) {
      throw new SetupException(
          "%s cannot answer now (HTTP status %d); check its log, and run the command again"
              .formatted(invitation.inviter(), status));
    }
  }

  /**
   * Fails where the clocks differ by more than mail bears.
   *
   * @param there as the inviter says it (RFC 9110 6.6.1)
   */
  static void checkClockSkew(Optional<String> there, Instant here) throws SetupException {
    Optional<Instant> said;
    try {
      said = there.map(date -> Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(date)));
    } catch (DateTimeException e) {
      return; // It says nothing that could be compared.
    }
    if (said.filter(time -> Duration.between(time, here).abs().compareTo(MAX_CLOCK_SKEW) > 0)
        .isPresent()) {
      throw new SetupException(
          ("it is %s here and %s at the node that invited this machine; set the clock"
                  + " that is wrong ('timedatectl set-ntp true') and run the command again")
              .formatted(here.truncatedTo(ChronoUnit.SECONDS), said.get()));
    }
  }

  /** Fails where no node can be reached at the port that nodes have for each other. */
  private static void requireReachable(List<NodeAddress> seeds) throws SetupException {
    if (seeds.stream().noneMatch(InvitationClient::isReached)) {
      throw new SetupException(
          ("cannot reach %s; open this port and the next one between the machines of the"
                  + " cluster, and run the command again")
              .formatted(String.join(" or ", seeds.stream().map(NodeAddress::toString).toList())));
    }
  }

  private static boolean isReached(NodeAddress node) {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(node.host(), node.port()),
          Math.toIntExact(CONNECT_TIMEOUT.toMillis()));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * TLS with whomever: the inviter may have a certificate that nobody vouches for, and that it is
   * the inviter, its answer shows. TLS keeps a recorded answer from who finds the invitation later.
   */
  private static HttpClient client() {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(null, new TrustManager[] {new TrustAllManager()}, null);
      return HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(TIMEOUT)
          .sslContext(context)
          .build();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
