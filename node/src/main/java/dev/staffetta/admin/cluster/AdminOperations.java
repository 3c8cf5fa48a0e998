package dev.staffetta.admin.cluster;

import dev.staffetta.admin.endpoint.AdminServices;
import dev.staffetta.admin.mail.InboundMailQueries;
import dev.staffetta.dnsrecords.DomainDnsAdvisor;
import dev.staffetta.ports.AppPasswords;
import dev.staffetta.ports.SenderListStore;
import dev.staffetta.ports.SieveScriptStore;
import dev.staffetta.ports.TwoFactorAuth;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The operations that the admin API needs from the node it runs in. */
public interface AdminOperations {
  /** The services that are bound once the node has joined its cluster. */
  AdminServices services();

  /** The cluster's status as this node sees it. */
  CompletionStage<ClusterStatus> status();

  /**
   * Requests a state change for a node of the cluster.
   *
   * @param force proceed even if too few replicas remain
   * @return a description of what is being done; fails with a refusal that gives the reason
   */
  CompletionStage<String> changeNode(String name, NodeChange change, boolean force);

  /**
   * Starts background verification of the replicas' data.
   *
   * @param partition empty for all partitions
   */
  CompletionStage<VerificationRounds> verifyStore(Optional<Integer> partition);

  /**
   * Starts splitting partitions in the background.
   *
   * @param target the desired number of partitions; empty for the next number at which all have
   *     equal shares
   * @return fails with a refusal that gives the reason
   */
  CompletionStage<SplitTarget> splitStore(Optional<Integer> target);

  /**
   * Whether clients should connect here: the node accepts mail, or it serves reads and no other
   * node has more to offer.
   */
  boolean isReady();

  /** Whether clients can at least read and delete mail here. */
  default boolean isReadable() {
    return isReady();
  }

  /**
   * Creates an invitation with which a machine can join the cluster.
   *
   * @param name the new node's name; empty to have one chosen
   */
  CompletionStage<NodeInvitation> inviteNode(Optional<String> name);

  /** Recommends and checks the DNS records of domains. */
  DomainDnsAdvisor domainAdvice();

  /** Queries about inbound mail. */
  InboundMailQueries incomingMail();

  AppPasswords appPasswords();

  TwoFactorAuth secondFactors();

  /** The accounts' Sieve scripts. */
  SieveScriptStore scripts();

  /** The allow and block lists of accounts. */
  SenderListStore senderLists();

  /**
   * Reloads the certificate files; new connections use the new certificate.
   *
   * @return a description of the certificate now in use
   */
  CompletionStage<String> reloadTls();
}
