package dev.staffetta.ports.accountdata;

import java.util.Optional;

/**
 * One entry of {@link AccountDataTypes}. Splits, renames and backups need no policy: the data lies
 * under its account's key.
 *
 * @param name part of the store key, so it never changes
 * @param description for the manual and for messages
 * @param hasRows whether an account has rows by id rather than one value
 * @param maxSizeInBytes of the value, or of each row
 * @param featureLevel nothing is stored until all nodes have it
 */
public record AccountDataType(
    String name,
    String description,
    boolean hasRows,
    int maxSizeInBytes,
    int featureLevel,
    Restore restore,
    Undelete undelete,
    Export export,
    Purge purge,
    Secure secure) {

  /**
   * What an account gets when it is recreated from a backup.
   *
   * @param omission what the command lists as not restored, in place of the description
   */
  public record Restore(Method method, Optional<String> omission) {
    public static final Restore COPY = new Restore(Method.COPY, Optional.empty());
    public static final Restore CONVERT = new Restore(Method.CONVERT, Optional.empty());
    public static final Restore SEPARATELY = new Restore(Method.SEPARATELY, Optional.empty());
    public static final Restore OMIT = new Restore(Method.OMIT, Optional.empty());
    public static final Restore INTERNAL = new Restore(Method.INTERNAL, Optional.empty());

    /** How the data gets there. */
    public enum Method {
      /** The value is copied unchanged. */
      COPY,
      /** Through a case of its own in {@code AccountRestorer}. */
      CONVERT,
      /** Restored with the folders and grants, to which it refers. */
      SEPARATELY,
      /** Not restored, which the command reports. */
      OMIT,
      /** Not restored or reported: it is the server's bookkeeping. */
      INTERNAL
    }

    Restore reporting(String what) {
      return new Restore(method, Optional.of(what));
    }
  }

  /** What happens when the account is removed but can still be undeleted. */
  public enum Undelete {
    KEEP,
    /** Deleted with the removal, because it confers privileges, or has something run or sent. */
    DISCARD
  }

  /** Whether an export of the account has the data. */
  public enum Export {
    /** The stored bytes, a file for each value or row. */
    AS_FILES,
    OMIT
  }

  /** What happens when the account is erased. */
  public enum Purge {
    ERASE,
    /** Erased; a pending {@link AccountDataStore#onDue} timer stays until it is due. */
    ERASE_EXCEPT_TIMER
  }

  /**
   * What {@code staffetta account secure} does with data that an intruder may have left. {@code
   * AccountInspector} runs the policy, and has the cases that need more than a type's description.
   */
  public enum Secure {
    /** It gives access or acts without a login, so it is deleted or cancelled, and reported. */
    END,
    /** Only the part that gives access or passes mail on is turned off, and reported. */
    STOP,
    /** It gives access, but only an administrator or a provider sets it, so it is only reported. */
    LIST,
    /** It neither gives access nor passes mail on. */
    HARMLESS
  }

  public AccountDataType {
    if (hasRows && secure == Secure.END) {
      throw new IllegalArgumentException(name + ": rows cannot be ended");
    }
    if (hasRows && (undelete != Undelete.KEEP || restore.method() == Restore.Method.CONVERT)) {
      throw new IllegalArgumentException(name + ": rows cannot be discarded or converted");
    }
  }

  /** Whether users and operators never see it. */
  public boolean isInternal() {
    return restore.method() == Restore.Method.INTERNAL;
  }

  /** Describes what a restore leaves out; empty if users would miss nothing. */
  public Optional<String> restoreOmission() {
    return restore
        .omission()
        .or(() -> Optional.of(description).filter(any -> restore.method() == Restore.Method.OMIT));
  }

  @Override
  public String toString() {
    return name;
  }
}
