package dev.staffetta.sieve;

import java.time.Duration;

/**
 * Limits on the size of a script and on the cost of running it. A script that exceeds the former
 * does not compile; exceeding the latter is a runtime error, and the message is kept.
 */
public final class SieveLimits {
  /** Octets of a script. */
  public static final int MAX_SCRIPT_SIZE = 256 * 1024;

  /** How deep blocks and tests may lie within others; RFC 5228 2.10.7 wants 15. */
  public static final int MAX_NESTING = 32;

  /** Arguments of one command, a list of texts being one. */
  static final int MAX_ARGUMENTS = 64;

  /** Variables that a script sets; RFC 5229 6 wants 128. */
  static final int MAX_VARIABLES = 256;

  /** Octets of a variable, which is cut there; RFC 5229 6 wants 4,000 characters. */
  static final int MAX_VARIABLE_OCTETS = 16 * 1024;

  /** Characters of all regular expressions, with numbered repetitions written out. */
  static final int MAX_TOTAL_REGEX_SIZE = 200_000;

  /** Octets of a text once its variables are in it. */
  static final int MAX_STRING_OCTETS = 256 * 1024;

  /** Octets of a list once its variables are expanded, and of the fields that one test selects. */
  static final int LIST = 1024 * 1024;

  /** What a run does with a mail, in all. */
  public static final int MAX_ACTIONS = 32;

  /** Addresses to which a run sends a mail on. */
  public static final int MAX_REDIRECTS = 10;

  /** Addresses that a run notifies. */
  public static final int MAX_NOTIFICATIONS = 10;

  /** Levels of included scripts; RFC 6609 3.1 asks for 3. */
  static final int MAX_INCLUDE_DEPTH = 10;

  /** How often a run includes a script. */
  static final int MAX_INCLUDES = 255;

  /** Octets of all header fields that a run adds. */
  static final int MAX_ADDED_HEADER_OCTETS = 64 * 1024;

  /** IDs that a run tests with {@code duplicate}. */
  static final int MAX_TRACKED_IDS = 32;

  /** CPU time of a run's regular expressions, whose cost no estimate predicts well enough. */
  static final Duration MAX_REGEX_CPU_TIME = Duration.ofSeconds(2);

  /** Octets of a mail's fields that are looked at; those behind are not there for a script. */
  public static final int MAX_HEADER_SIZE = 512 * 1024;

  /** Octets of the headers of all MIME parts, shared equally among them. */
  static final int MAX_PART_HEADERS_SIZE = 2 * 1024 * 1024;

  /** Octets of a mail's body that are looked at. */
  public static final int MAX_BODY_SIZE = 1024 * 1024;

  /** Octets that a run looks at, each as often as it does: some tenths of a second. */
  static final int MAX_SCANNED_OCTETS = 50_000_000;

  private SieveLimits() {}
}
