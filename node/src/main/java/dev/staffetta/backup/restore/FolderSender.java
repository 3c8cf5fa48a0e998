package dev.staffetta.backup.restore;

import com.google.protobuf.ByteString;
import dev.staffetta.backup.format.MailboxTable;
import dev.staffetta.backup.format.PackReader;
import dev.staffetta.backup.format.Protos;
import dev.staffetta.backup.format.RecordTable;
import dev.staffetta.backup.proto.FolderPosition;
import dev.staffetta.backup.proto.FolderStep;
import dev.staffetta.backup.proto.RestoreReply;
import dev.staffetta.backup.proto.RestoreStep;
import dev.staffetta.backup.proto.RestoredMessage;
import dev.staffetta.backup.proto.SavedContent;
import dev.staffetta.backup.source.Blocking;
import dev.staffetta.backup.storage.ScratchFile;
import dev.staffetta.model.MailboxId;
import dev.staffetta.store.keys.KeyValueScan;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Sends the messages of a backup's folder to a running cluster, in batches. Not thread-safe, but
 * several may run at once: they read the backup under the lock of its {@link PackReader}.
 */
final class FolderSender {
  private static final int BATCH_BYTES = 8 << 20;

  private final PartialRestorer.Job job;
  private final PackReader packs;
  private final RecordTable mailboxes;
  private final RecordTable contents;
  private final MailboxId mailbox;
  private final SavedImportRecords importRecords;
  private long sent;

  FolderSender(PartialRestorer.Job job, PackReader packs, SavedCluster saved, MailboxId mailbox) {
    this.job = job;
    this.packs = packs;
    this.mailboxes = saved.mailboxes(mailbox.account());
    this.contents = saved.of(mailbox.account().key()).contents();
    this.mailbox = mailbox;
    this.importRecords =
        new SavedImportRecords(saved.of(mailbox.account().key()).records(), mailbox);
  }

  /** Sends what the folder lacks, and returns the reply to its step. */
  RestoreReply send(FolderStep step) {
    return Blocking.retry(
        () -> {
          RestoreReply folder =
              job.target().apply(RestoreStep.newBuilder().setFolder(step).build());
          try (KeyValueScan rows =
              mailboxes.scan(MailboxTable.messagesAfter(mailbox, folder.getLastUid()))) {
            FolderPosition position = folder.getPosition();
            while (hasNext(rows)) {
              position = sendBatch(position, rows);
            }
          }
          if (!step.getIsEmpty() && folder.getName().equals(step.getName())) {
            sendImportRecords(step);
          }
          return folder;
        });
  }

  /** How many messages were added. */
  long sent() {
    return sent;
  }

  private void sendImportRecords(FolderStep step) {
    for (Optional<SavedImportRecords.Page> page = importRecordsAfter(0);
        page.isPresent();
        page = importRecordsAfter(page.get().lastUid())) {
      job.target()
          .apply(
              RestoreStep.newBuilder()
                  .setFolder(step.toBuilder().setImportRecords(page.get().records()))
                  .build());
    }
  }

  private Optional<SavedImportRecords.Page> importRecordsAfter(long uid) {
    synchronized (packs) {
      return importRecords.after(uid);
    }
  }

  private boolean hasNext(KeyValueScan rows) {
    synchronized (packs) {
      return rows.hasNext();
    }
  }

  private FolderPosition sendBatch(FolderPosition position, KeyValueScan rows) {
    try (ScratchFile batch = new ScratchFile(job.scratchDirectory())) {
      write(batch, Protos.delimited(position));
      int count = 0;
      long bytes = 0;
      synchronized (packs) {
        for (;
            rows.hasNext() && count < RestoreTarget.MAX_BATCH_MESSAGES && bytes < BATCH_BYTES;
            count++) {
          bytes +=
              add(batch, MailboxTable.parse(rows.next().value(), MailboxTable.MessageRow.class));
        }
      }
      FolderPosition next = job.target().append(batch::read);
      sent += count;
      job.progress().advance(bytes);
      return next;
    }
  }

  private long add(ScratchFile batch, MailboxTable.MessageRow message) {
    byte[] id = HexFormat.of().parseHex(message.content());
    SavedContent content =
        contents
            .get(id)
            .map(value -> Protos.parse(SavedContent.parser(), ByteString.copyFrom(value)))
            .orElse(SavedContent.newBuilder().setSize(message.size()).build());
    write(
        batch,
        Protos.delimited(
            RestoredMessage.newBuilder()
                .setUid(message.uid())
                .setReceivedSeconds(message.received())
                .addAllFlags(message.flags())
                .setSize(content.getSize())
                .build()));
    SavedMessage.read(packs, ByteString.copyFrom(id), content, job.skipsDamaged(), job.problems())
        .parts()
        .forEachRemaining(part -> write(batch, part));
    return content.getSize();
  }

  private static void write(ScratchFile batch, ByteString bytes) {
    bytes.asReadOnlyByteBufferList().forEach(batch::write);
  }
}
