package dev.staffetta.imap.search;

/** A search key compiled for use on many messages: sets are resolved and strings are folded. */
interface CompiledSearchTerm {
  /** Whether a message matches, given the data loaded for it so far. */
  MatchOutcome evaluate(SearchCandidate candidate);
}
