package dev.staffetta.memory;

/** What memory is used for. The name in lower case is the label of the memory metrics. */
public enum MemoryUse {
  /** Rows of mailboxes. */
  SEGMENTS,
  /** The actors of mailboxes, accounts and domains. */
  ENTITIES,
  /** Open connections. */
  SESSIONS,
  /** JMAP's index of an account. */
  EMAIL_INDEX,
  /** Searching, sorting and threading. */
  SEARCH,
  /** COPY and MOVE. */
  TRANSFERS,
  /** POP3's imported unique-ids. */
  POP3,
  /** Background jobs. */
  JOBS
}
