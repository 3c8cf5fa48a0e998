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

  /** How the cluster stands. */
  CompletionStage<ClusterStatus> status();

  /**
   * Wants something else of a node of the cluster.
   *
   * @param force also where fewer replicas are left than there should be
   * @return a line that says what is being done; fails with a refusal that says why not
   */
  CompletionStage<String> changeNode(String name, NodeChange change, boolean force);

  /**
   * Has all replicas verify their data, in the background.
   *
   * @param partition empty: all partitions
   */
  CompletionStage<VerificationRounds> verifyStore(Optional<Integer> partition);

  /**
   * Has partitions split in the background.
   *
   * @param target how many there are to be; empty: the next number at which all have equal shares
   * @return fails with a refusal that says why not
   */
  CompletionStage<SplitTarget> splitStore(Optional<Integer> target);

  /** Whether the node takes mail: its store is there and its listeners are open. */
  boolean isReady();

  /**
   * Lets a machine become a node.
   *
   * @param name of the new node; empty: one is chosen
   */
  CompletionStage<NodeInvitation> inviteNode(Optional<String> name);

  /** What DNS should say of the domains, and whether it does. */
  DomainDnsAdvisor domainAdvice();

  /** What is known of mail from other servers. */
  InboundMailQueries incomingMail();

  AppPasswords appPasswords();

  TwoFactorAuth secondFactors();

  /** Rules by which accounts have their mail sorted. */
  SieveScriptStore scripts();

  /** The allow and block lists of accounts. */
  SenderListStore senderLists();

  /**
   * Reads the certificate's files again; new connections get the new one.
   *
   * @return a sentence that says which certificate it is now
   */
  CompletionStage<String> reloadTls();
}
