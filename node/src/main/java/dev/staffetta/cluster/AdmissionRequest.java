package dev.staffetta.cluster;

import org.apache.pekko.actor.typed.ActorRef;

/** A node's request to join a cluster. */
record AdmissionRequest(Applicant applicant, ActorRef<AdmissionAnswer> replyTo)
    implements AdmissionMessage, Admission.Command {}
