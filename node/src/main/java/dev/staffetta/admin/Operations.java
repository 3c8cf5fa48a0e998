package dev.staffetta.admin;

import dev.staffetta.ports.AppPasswords;
import dev.staffetta.ports.Scripts;
import dev.staffetta.ports.SecondFactors;
import dev.staffetta.zone.DomainAdvice;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The operations that the admin API needs from the node it runs in. */
public interface Operations {
  /** How the cluster stands. */
  CompletionStage<ClusterStatus> status();

  /**
   * Wants something else of a node of the cluster.
   *
   * @param force also where fewer replicas are left than there should be
   * @return a line that says what is being done; fails with a refusal that says why not
   */
  CompletionStage<String> changeNode(String name, NodeChange change, boolean force);

  /** Whether the node takes mail: its store is there and its listeners are open. */
  boolean isReady();

  /**
   * Lets a machine become a node.
   *
   * @param name of the new node; empty: one is chosen
   */
  CompletionStage<InvitedNode> inviteNode(Optional<String> name);

  /** What DNS should say of the domains, and whether it does. */
  DomainAdvice domainAdvice();

  /** What is known of mail from other servers. */
  IncomingMail incomingMail();

  AppPasswords appPasswords();

  SecondFactors secondFactors();

  /** Rules by which accounts have their mail sorted. */
  Scripts scripts();

  /**
   * Reads the certificate's files again; new connections get the new one.
   *
   * @return a sentence that says which certificate it is now
   */
  CompletionStage<String> reloadTls();
}
