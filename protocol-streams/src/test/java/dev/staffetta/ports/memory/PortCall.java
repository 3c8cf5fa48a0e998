package dev.staffetta.ports.memory;

/** The calls of the ports that can be made to fail. */
public enum PortCall {
  AUTHENTICATE,
  APP_PASSWORDS,
  PAGE_LOGINS,
  SECOND_FACTORS,
  LOCK_MAILDROP,
  COUNT_RECIPIENT,

  TREE,
  BRANCHES,
  CREATE,
  DELETE,
  RENAME,
  ARRANGE,
  SUBSCRIBE,
  UNSUBSCRIBE,

  OPEN,
  VIEW,
  APPEND,
  STORE,
  EXPUNGE,
  COPY,
  MOVE,

  /** {@link dev.staffetta.ports.ContentStore#read}; the fault occurs when the stream runs. */
  READ,
  SUMMARIES,

  SPOOL_APPEND,
  SPOOL_FINISH,

  FIND,
  DELIVER,

  /** Any call of {@link dev.staffetta.ports.Directory}. */
  DIRECTORY
}
