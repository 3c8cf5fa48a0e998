package dev.staffetta.store.disk;

import dev.staffetta.store.api.StoreException;
import java.util.Locale;
import org.apache.ratis.io.CorruptedFileException;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * A replica's data on disk is not what was written: a checksum does not match, or something is
 * missing. Another replica has the data.
 */
public final class DamagedReplicaException extends StoreException {
  private static final long serialVersionUID = 1L;

  public DamagedReplicaException(String message) {
    super(message);
  }

  public DamagedReplicaException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Whether a failure to open a replica means that the replica is damaged. */
  public static boolean indicatesDamage(Throwable failure) {
    for (Throwable e = failure; e != null; e = e.getCause()) {
      if (e instanceof DamagedReplicaException
          || e instanceof CorruptedFileException
          || e instanceof ChecksumException
          || e instanceof InvalidProtocolBufferException) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether a failure is LevelDB's report of a damaged or missing file, as opposed to, for example,
   * too many open files. Its libraries tell these apart only by the message text.
   */
  public static boolean isLevelDbCorruption(Throwable failure) {
    for (Throwable e = failure; e != null; e = e.getCause()) {
      String message = String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
      if (message.contains("corrupt")
          || message.contains("checksum")
          || message.contains("magic number")
          || message.contains("too short to be an sstable")
          // A read beyond the end of a truncated table.
          || message.contains(".ldb: invalid argument")
          || message.contains(".sst: invalid argument")
          || message.contains("missing files")
          || message.contains("no such file")
          || message.contains("does not exist (create_if_missing is false)")) {
        return true;
      }
    }
    return false;
  }
}
