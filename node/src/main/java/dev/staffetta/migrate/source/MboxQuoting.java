package dev.staffetta.migrate.source;

import java.util.Locale;

/** How an mbox file protects body lines that begin with "From ". */
public enum MboxQuoting {
  /** Each line that matches {@code >*From } has one more {@code >}. */
  MBOXRD,
  /** Only {@code From } became {@code >From }. */
  MBOXO,
  /** Lines are unchanged, as in mboxcl2. */
  NONE;

  /** The name as it is spelled on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
