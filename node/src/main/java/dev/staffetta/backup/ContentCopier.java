package dev.staffetta.backup;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import dev.staffetta.backup.format.DamagedBackupException;
import dev.staffetta.backup.format.Frames;
import dev.staffetta.backup.format.PackReader;
import dev.staffetta.backup.format.PackWriter;
import dev.staffetta.backup.format.Protos;
import dev.staffetta.backup.format.TableCursor;
import dev.staffetta.backup.format.TableWriter;
import dev.staffetta.backup.proto.ContentSlice;
import dev.staffetta.backup.proto.ContentsReply;
import dev.staffetta.backup.proto.ContentsRequest;
import dev.staffetta.backup.proto.PageRef;
import dev.staffetta.backup.proto.PartitionIndex;
import dev.staffetta.backup.proto.SavedContent;
import dev.staffetta.backup.proto.SliceData;
import dev.staffetta.backup.proto.TableRow;
import dev.staffetta.backup.source.BackupSource;
import dev.staffetta.backup.source.Blocking;
import dev.staffetta.core.model.ContentId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Copies the messages of one partition that the destination lacks, and writes the table of all of
 * them. Ids arrive in ascending order and are matched against the earlier tables as they stream by,
 * so memory does not grow with their number. Not thread-safe.
 */
final class ContentCopier {
  /** While the cluster is busy, the copier pauses this many times as long as it worked. */
  private static final int PAUSE_FACTOR = 6;

  private static final Duration MAX_PAUSE = Duration.ofSeconds(2);
  private static final int MAX_PENDING_ROWS = 4096;

  private final BackupRun run;
  private final int partition;
  private final PackReader reader;
  private final PackWriter packs;
  private final PartitionIndex previous;
  private final List<TableCursor> earlierTables;
  private final TableWriter table;

  /** Rows not yet added to the table; those without a location are being fetched. */
  private final Deque<TableRow> pendingRows = new ArrayDeque<>();

  private final List<ContentSlice> pendingSlices = new ArrayList<>();
  private long pendingBytes;

  /** The read status of the content whose slices are arriving. */
  private SliceData.State contentState = SliceData.State.READ;

  private final Map<ContentId, SliceData.State> unread = new HashMap<>();
  private long messages;
  private long messageBytes;

  ContentCopier(
      BackupRun run,
      int partition,
      List<PartitionIndex> earlier,
      PackReader reader,
      PackWriter packs) {
    this.run = run;
    this.partition = partition;
    this.reader = reader;
    this.packs = packs;
    this.previous = Iterables.getFirst(earlier, PartitionIndex.getDefaultInstance());
    this.earlierTables =
        earlier.stream().map(index -> new TableCursor(reader, index.getContentsList())).toList();
    this.table = new TableWriter(packs);
  }

  void add(TableRow row) {
    SavedContent content = Protos.content(row);
    Optional<TableRow> saved = saved(row.getKey(), content);
    pendingRows.add(saved.orElse(row));
    if (saved.isPresent()) {
      run.progress().advance(content.getSize());
    } else {
      for (long offset = 0;
          offset == 0 || offset < content.getSize();
          offset += Frames.DATA_BYTES) {
        int length = (int) Math.min(Frames.DATA_BYTES, content.getSize() - offset);
        if (pendingBytes + length > BackupSource.MAX_REQUEST_BYTES
            || pendingSlices.size() == BackupSource.MAX_REQUEST_SLICES) {
          fetch();
        }
        pendingSlices.add(
            ContentSlice.newBuilder()
                .setId(row.getKey())
                .setOffset(offset)
                .setLength(length)
                .build());
        pendingBytes += length;
      }
    }
    if (pendingRows.size() >= MAX_PENDING_ROWS) {
      fetch();
    }
  }

  /** The pages of the new table. */
  List<PageRef> finish() {
    fetch();
    return table.flush();
  }

  /** The contents that could not be copied, and why. */
  Map<ContentId, SliceData.State> unread() {
    return unread;
  }

  long messages() {
    return messages;
  }

  long messageBytes() {
    return messageBytes;
  }

  private Optional<TableRow> saved(ByteString id, SavedContent wanted) {
    // The contents that a damaged page listed are copied again.
    return earlierTables.stream()
        .flatMap(cursor -> DamagedBackupException.unless(() -> cursor.find(id)).stream())
        .flatMap(Optional::stream)
        .filter(row -> isCopyOf(wanted, Protos.content(row)))
        .findFirst();
  }

  private boolean isCopyOf(SavedContent wanted, SavedContent existing) {
    return existing.toBuilder().clearLocation().build().equals(wanted)
        && reader.isPresent(existing.getLocation());
  }

  private void fetch() {
    if (!pendingSlices.isEmpty()) {
      long startNanos = System.nanoTime();
      ContentsRequest request =
          ContentsRequest.newBuilder()
              .setPartition(partition)
              .setPartitions(run.partitions())
              .setAcceptsChunks(true)
              .addAllSlices(pendingSlices)
              .build();
      ContentsReply reply = Blocking.retry(() -> run.source().contents(request));
      for (int i = 0; i < pendingSlices.size(); i++) {
        write(pendingSlices.get(i), reply.getSlices(i));
      }
      pendingSlices.clear();
      pendingBytes = 0;
      if (reply.getIsBusy()) {
        Blocking.pause(
            Duration.ofNanos(
                Math.min(MAX_PAUSE.toNanos(), PAUSE_FACTOR * (System.nanoTime() - startNanos))));
      }
    }
    flushSavedRows();
  }

  private void write(ContentSlice slice, SliceData data) {
    flushSavedRows();
    if (slice.getOffset() == 0) {
      contentState = SliceData.State.READ;
      packs.beginBlob();
      packs.writeFrame(slice.getId(), data.getSummary());
    }
    contentState = contentState == SliceData.State.READ ? data.getState() : contentState;
    if (contentState == SliceData.State.READ) {
      if (data.getChunksCount() == 0) {
        packs.writeFrame(slice.getId(), data.getData());
      }
      data.getChunksList()
          .forEach(
              chunk -> packs.copyFrame(slice.getId(), chunk.getPayload(), chunk.getIsCompressed()));
    }
    run.progress().advance(slice.getLength());
    SavedContent content = Protos.content(pendingRows.getFirst());
    if (slice.getOffset() + slice.getLength() == content.getSize()) {
      pendingRows.removeFirst();
      finishContent(slice.getId(), content);
    }
  }

  private void finishContent(ByteString id, SavedContent content) {
    if (contentState == SliceData.State.READ) {
      addToTable(
          Protos.row(id, content.toBuilder().setLocation(packs.endBlob()).build().toByteString()));
    } else {
      unread.put(Protos.contentId(id), contentState);
      table.add(Protos.row(id, content.toByteString()));
    }
    if (packs.isFull()) {
      checkpoint(id);
    }
  }

  private void flushSavedRows() {
    while (!pendingRows.isEmpty() && Protos.content(pendingRows.getFirst()).hasLocation()) {
      addToTable(pendingRows.removeFirst());
    }
  }

  private void addToTable(TableRow row) {
    table.add(row);
    messages++;
    messageBytes += Protos.content(row).getSize();
  }

  /** Saves the new table up to an id, followed by the rest of the previous one. */
  private void checkpoint(ByteString lastId) {
    PartitionIndex.Builder saved =
        previous.toBuilder().clearContents().addAllContents(table.flush());
    previous.getContentsList().stream()
        .filter(page -> TableCursor.ORDER.compare(page.getLastKey(), lastId) > 0)
        .forEach(saved::addContents);
    packs.commit();
    run.writeCheckpoint(partition, saved.build());
  }
}
