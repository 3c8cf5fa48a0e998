package dev.staffetta.cluster;

import org.apache.pekko.actor.typed.ActorRef;

/** A node's request to join a cluster. */
record JoinRequest(JoinCandidate applicant, ActorRef<JoinResponse> replyTo)
    implements JoinMessage, JoinRequestHandler.Command {}
