package dev.staffetta.store.volume;

import dev.staffetta.store.leveldb.LevelDbLogRollback;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles LevelDB with the volumes before it is opened. After a power failure its write-ahead
 * log may have pointers to bytes that never reached the disk. It is then truncated before the first
 * of those writes; the Raft log still has them, since it is truncated only after a sync.
 */
final class VolumeRecovery {
  private static final Logger log = LoggerFactory.getLogger(VolumeRecovery.class);

  private VolumeRecovery() {}

  static void run(Path levelDbDirectory, VolumeFiles files) throws IOException {
    LevelDbLogRollback rollback = LevelDbLogRollback.of(levelDbDirectory, LocalKeys.tail());
    VolumeTail last = rollback.lastValue().map(VolumeTail::fromBytes).orElse(VolumeTail.NONE);
    if (last.durable() == last.end()) {
      return;
    }
    AtomicInteger intactEnd = new AtomicInteger(last.durable());
    if (Files.exists(files.path(last.volume()))) {
      // Opening LevelDB turns its log into a synced table, so the bytes must be durable first.
      files.force(last.volume());
      files.walk(
          last.volume(),
          last.durable(),
          last.end(),
          (offset, record) -> {
            record.ifPresent(intact -> intactEnd.set(offset + intact.size()));
            return record.isPresent();
          });
    }
    if (intactEnd.get() < last.end()) {
      log.warn(
          "{} is incomplete from byte {} on: replaying the later writes from the Raft log",
          files.path(last.volume()),
          intactEnd.get());
      rollback.discardFrom(
          value -> {
            VolumeTail tail = VolumeTail.fromBytes(value);
            return tail.volume() == last.volume() && tail.end() > intactEnd.get();
          });
    }
  }
}
