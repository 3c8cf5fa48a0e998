package dev.staffetta.backup.storage;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Objects;

/** A backup operation has failed. The message is one sentence for the operator. */
public class BackupException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Ends the message about a destination that has no space or quota left. */
  static final String FULL_DESTINATION_ADVICE =
      "; make room there, or remove old backups with 'staffetta backup prune', and run the command again";

  public BackupException(String message) {
    super(message);
  }

  public BackupException(String message, Throwable cause) {
    super(message, cause);
  }

  /**
   * A failure of file I/O.
   *
   * @param action such as "write to /backup"
   */
  public static BackupException cannot(String action, IOException cause) {
    return new BackupException("cannot " + action + ": " + reason(cause), cause);
  }

  static String reason(IOException failure) {
    if (failure instanceof AccessDeniedException) {
      return "permission denied for user " + System.getProperty("user.name");
    }
    if (failure instanceof NoSuchFileException) {
      return "no such file or directory";
    }
    if (failure instanceof FileAlreadyExistsException || failure instanceof NotDirectoryException) {
      return failure.getMessage() + " is not a directory";
    }
    return failure instanceof FileSystemException ofFile && ofFile.getReason() != null
        ? ofFile.getReason()
        : Objects.requireNonNullElse(failure.getMessage(), failure.toString());
  }
}
