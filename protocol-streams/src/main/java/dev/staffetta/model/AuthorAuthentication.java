package dev.staffetta.model;

/** Whether SPF or DKIM passed for a domain that is aligned with an inbound message's From. */
public enum AuthorAuthentication {
  /** Neither did, or the message was not checked. */
  NONE,
  PASS,
  /** A DNS lookup failed, so it may pass later. */
  TEMPORARY_ERROR
}
