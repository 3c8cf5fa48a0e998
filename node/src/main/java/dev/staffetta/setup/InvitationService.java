package dev.staffetta.setup;

import dev.staffetta.admin.cluster.NodeInvitation;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.config.ClusterSettings;
import dev.staffetta.config.ListenerService;
import dev.staffetta.config.ListenerSettings;
import dev.staffetta.config.NodeAddress;
import dev.staffetta.config.NodeSettings;
import dev.staffetta.config.Settings;
import dev.staffetta.listen.PeerCertificateProvider;
import dev.staffetta.model.Refusal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Invites new machines into this node's cluster, and answers them when they redeem an invitation.
 */
public final class InvitationService {
  private final Settings settings;
  private final String hostName;
  private final ReservedNodeNames names;
  private final Executor blocking;
  private final InvitationRegistry invitations = new InvitationRegistry(InstantSource.system());

  /**
   * @param hostName of this node
   * @param blocking where files are read
   */
  InvitationService(
      Settings settings, String hostName, ReservedNodeNames names, Executor blocking) {
    this.settings = settings;
    this.hostName = hostName;
    this.names = names;
    this.blocking = blocking;
  }

  /** Invites a machine; fails with a refusal that says why that cannot be. */
  public CompletionStage<NodeInvitation> invite(Optional<String> wanted) {
    Optional<String> obstacle = obstacle(wanted);
    if (obstacle.isPresent()) {
      return CompletableFuture.failedStage(new Refusal(Refusal.Code.CANNOT, obstacle.get()));
    }
    return names.all().thenApply(taken -> invite(wanted, taken));
  }

  private Optional<String> obstacle(Optional<String> wanted) {
    try {
      wanted.ifPresent(NodeSettings::requireName);
    } catch (IllegalArgumentException e) {
      return Optional.of("the name of a node " + e.getMessage());
    }
    if (!settings.cluster().hasSharedKey()) {
      return Optional.of(
          "the nodes of this cluster do not authenticate with a key from 'staffetta"
              + " setup'; docs/cluster.md says how to add a node by hand");
    }
    return web().enabled()
        ? Optional.empty()
        : Optional.of("new nodes join through listeners.web, which is disabled here; enable it");
  }

  private ListenerSettings web() {
    return settings.listeners().services().get(ListenerService.WEB);
  }

  private NodeInvitation invite(Optional<String> wanted, Collection<String> taken) {
    InvitationRegistry.Ticket ticket = invitations.invite(wanted, taken);
    NodeAddress here = new NodeAddress(settings.cluster().actors().host(), web().port());
    return new NodeInvitation(
        ticket.node(),
        new Invitation(here, ticket.secret()).text(),
        InvitationRegistry.VALIDITY.toMinutes(),
        Optional.of(ticket.others()));
  }

  /** Answers a machine that has an invitation; empty: it has none that is good. */
  public CompletionStage<Optional<byte[]>> redeem(String id, byte[] letter) {
    // Unauthenticated clients cost the cluster nothing.
    return invitations.mayJoin(id, letter)
        ? names.all().thenComposeAsync(taken -> admit(id, letter, taken), blocking)
        : CompletableFuture.completedStage(Optional.empty());
  }

  private CompletionStage<Optional<byte[]>> admit(
      String id, byte[] letter, Collection<String> taken) {
    Optional<InvitationRegistry.EncryptedReply> admission =
        invitations.redeem(id, letter, taken, node -> AdminJson.write(welcome(node)));
    return admission.isEmpty()
        ? CompletableFuture.completedStage(Optional.empty())
        : names
            .add(admission.get().node())
            .thenApply(done -> Optional.of(admission.get().letter().toArrayUnsafe()));
  }

  private JoinConfiguration welcome(String node) {
    ClusterSettings cluster = settings.cluster();
    NodeAddress own = new NodeAddress(cluster.actors().host(), cluster.actors().port());
    Path data = settings.node().dataDirectory();
    return new JoinConfiguration(
        node,
        Stream.concat(cluster.seedNodes().stream(), Stream.of(own))
            .distinct()
            .map(NodeAddress::toString)
            .toList(),
        settings.domains().clientHost().orElse(hostName),
        read(data.resolve(PeerCertificateProvider.SHARED_KEY)),
        read(data.resolve(settings.admin().tokenFile())),
        read(data.resolve(settings.admin().metrics().tokenFile())),
        settings
            .acme()
            .directory()
            .map(
                there ->
                    new AcmeProviderChoice(
                        there.toString(), settings.acme().contact().orElse(""))));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new Refusal(Refusal.Code.UNAVAILABLE, "cannot read " + file + ": " + e.getMessage());
    }
  }
}
