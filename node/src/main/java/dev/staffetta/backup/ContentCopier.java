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
import dev.staffetta.model.ContentId;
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
 * so memory does not grow with their number. For one thread.
 */
final class ContentCopier {
  /** While mail flows, the copier rests this many times as long as it worked. */
  private static final int REST_FACTOR = 6;

  private static final Duration MAX_REST = Duration.ofSeconds(2);
  private static final int MAX_WAITING_ROWS = 4096;

  private final BackupRun run;
  private final int partition;
  private final PackWriter packs;
  private final PartitionIndex previous;
  private final List<TableCursor> known;
  private final TableWriter table;

  /** Rows that wait for the request; those without a location are being fetched. */
  private final Deque<TableRow> waiting = new ArrayDeque<>();

  private final List<ContentSlice> request = new ArrayList<>();
  private long requestBytes;

  /** Of the content whose slices are arriving. */
  private SliceData.State state = SliceData.State.READ;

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
    this.packs = packs;
    this.previous = Iterables.getFirst(earlier, PartitionIndex.getDefaultInstance());
    this.known =
        earlier.stream().map(index -> new TableCursor(reader, index.getContentsList())).toList();
    this.table = new TableWriter(packs);
  }

  void add(TableRow row) {
    SavedContent content = Protos.content(row);
    Optional<TableRow> saved = saved(row.getKey(), content);
    waiting.add(saved.orElse(row));
    if (saved.isPresent()) {
      run.progress().advance(content.getSize());
    } else {
      for (long offset = 0;
          offset == 0 || offset < content.getSize();
          offset += Frames.DATA_BYTES) {
        int length = (int) Math.min(Frames.DATA_BYTES, content.getSize() - offset);
        if (requestBytes + length > BackupSource.MAX_REQUEST_BYTES
            || request.size() == BackupSource.MAX_REQUEST_SLICES) {
          fetch();
        }
        request.add(
            ContentSlice.newBuilder()
                .setId(row.getKey())
                .setOffset(offset)
                .setLength(length)
                .build());
        requestBytes += length;
      }
    }
    if (waiting.size() >= MAX_WAITING_ROWS) {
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
    return known.stream().flatMap(cursor -> saved(cursor, id, wanted).stream()).findFirst();
  }

  private Optional<TableRow> saved(TableCursor cursor, ByteString id, SavedContent wanted) {
    try {
      return cursor
          .find(id)
          .filter(
              row -> {
                SavedContent had = Protos.content(row);
                return had.toBuilder().clearLocation().build().equals(wanted)
                    && run.isPresent(had.getLocation());
              });
    } catch (DamagedBackupException e) {
      // What the damaged page listed is copied again.
      return Optional.empty();
    }
  }

  private void fetch() {
    if (!request.isEmpty()) {
      long begun = System.nanoTime();
      ContentsRequest asked =
          ContentsRequest.newBuilder()
              .setPartition(partition)
              .setPartitions(run.partitions())
              .addAllSlices(request)
              .build();
      ContentsReply reply = Blocking.retry(() -> run.source().contents(asked));
      for (int i = 0; i < request.size(); i++) {
        write(request.get(i), reply.getSlices(i));
      }
      request.clear();
      requestBytes = 0;
      if (reply.getIsBusy()) {
        Blocking.pause(
            Duration.ofNanos(
                Math.min(MAX_REST.toNanos(), REST_FACTOR * (System.nanoTime() - begun))));
      }
    }
    listSavedRows();
  }

  private void write(ContentSlice slice, SliceData data) {
    listSavedRows();
    if (slice.getOffset() == 0) {
      state = SliceData.State.READ;
      packs.beginBlob();
      packs.writeFrame(slice.getId(), data.getSummary());
    }
    state = state == SliceData.State.READ ? data.getState() : state;
    if (state == SliceData.State.READ) {
      packs.writeFrame(slice.getId(), data.getData());
    }
    run.progress().advance(slice.getLength());
    SavedContent content = Protos.content(waiting.getFirst());
    if (slice.getOffset() + slice.getLength() == content.getSize()) {
      waiting.removeFirst();
      end(slice.getId(), content);
    }
  }

  private void end(ByteString id, SavedContent content) {
    if (state == SliceData.State.READ) {
      list(Protos.row(id, content.toBuilder().setLocation(packs.endBlob()).build().toByteString()));
    } else {
      unread.put(Protos.contentId(id), state);
      table.add(Protos.row(id, content.toByteString()));
    }
    if (packs.isFull()) {
      checkpoint(id);
    }
  }

  private void listSavedRows() {
    while (!waiting.isEmpty() && Protos.content(waiting.getFirst()).hasLocation()) {
      list(waiting.removeFirst());
    }
  }

  private void list(TableRow row) {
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
    run.repository().writeCheckpoint(partition, saved.build());
  }
}
