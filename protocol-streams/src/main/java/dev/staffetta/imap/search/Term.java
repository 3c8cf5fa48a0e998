package dev.staffetta.imap.search;

/** A search key compiled for use on many messages: sets are resolved and strings are folded. */
interface Term {
  /** Whether a message matches, by what is known of it. */
  SearchAnswer of(Candidate candidate);
}
