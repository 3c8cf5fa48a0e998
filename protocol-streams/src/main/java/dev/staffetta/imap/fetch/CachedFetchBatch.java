package dev.staffetta.imap.fetch;

import dev.staffetta.imap.fetch.CachedFetchItem.FromHeader;
import dev.staffetta.imap.fetch.CachedFetchItem.FromSummary;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.ContentStore.SmallRange;
import dev.staffetta.ports.cache.HeaderCache;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/**
 * The values of the cached items for a batch of messages: from the cache, or else read, derived and
 * put there. Used by one thread at a time.
 */
final class CachedFetchBatch {
  /** Headers that are read from their messages are read about so many bytes at a time. */
  private static final int READ_BYTES = 256 * 1024;

  /** An item and its column. */
  record ItemColumn(CachedFetchItem item, HeaderCache.Column<byte[]> column) {}

  /** The header of the message at an index. */
  private record HeaderRange(int message, SmallRange range) {}

  private final ContentStore contents;
  private final AccountId account;
  private final ItemColumn[] columns;
  private final ContentId[] ids;

  /** By message, then by column; null while unknown. */
  private final byte[][] values;

  private int unknown;
  private long sizeInBytes;

  CachedFetchBatch(
      ContentStore contents, AccountId account, ItemColumn[] columns, ContentId[] ids) {
    this.contents = contents;
    this.account = account;
    this.columns = columns;
    this.ids = ids;
    this.values = new byte[ids.length * columns.length][];
    for (int i = 0; i < ids.length; i++) {
      lookUp(i);
    }
  }

  private void lookUp(int message) {
    for (int s = 0; s < columns.length; s++) {
      byte[] value = columns[s].column().get(ids[message]).orElse(null);
      values[message * columns.length + s] = value;
      if (value == null) {
        unknown++;
      } else {
        sizeInBytes += value.length;
      }
    }
  }

  /** Reads what was not cached. Never fails: a message that cannot be read stays incomplete. */
  CompletionStage<Void> load() {
    if (unknown == 0) {
      return CompletableFuture.completedFuture(null);
    }
    return loadSeparateHeaders()
        .thenCompose(done -> loadSummaries())
        .thenCompose(this::loadHeaders)
        .exceptionally(failure -> null);
  }

  boolean isComplete(int message) {
    return unknown == 0 || !lacks(message, CachedFetchItem.class);
  }

  /** Of a message that is complete. */
  byte[] value(int message, int column) {
    return values[message * columns.length + column];
  }

  /** The size of all values together. */
  long sizeInBytes() {
    return sizeInBytes;
  }

  private boolean lacks(int message, Class<? extends CachedFetchItem> kind) {
    for (int s = 0; s < columns.length; s++) {
      if (value(message, s) == null && kind.isInstance(columns[s].item())) {
        return true;
      }
    }
    return false;
  }

  private List<Integer> lacking(Class<? extends CachedFetchItem> kind) {
    List<Integer> messages = new ArrayList<>();
    for (int i = 0; i < ids.length; i++) {
      if (lacks(i, kind)) {
        messages.add(i);
      }
    }
    return messages;
  }

  private List<ContentId> idsOf(List<Integer> messages) {
    List<ContentId> some = new ArrayList<>(messages.size());
    for (int message : messages) {
      some.add(ids[message]);
    }
    return some;
  }

  private CompletionStage<Void> loadSeparateHeaders() {
    List<Integer> messages = lacking(FromHeader.class);
    if (messages.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return contents
        .headers(account, idsOf(messages))
        .thenAccept(
            headers -> {
              for (int i = 0; i < headers.size(); i++) {
                if (headers.get(i).isPresent()) {
                  setFromHeader(messages.get(i), headers.get(i).get());
                }
              }
            });
  }

  /** Returns where the headers are that are still needed. */
  private CompletionStage<List<HeaderRange>> loadSummaries() {
    if (unknown == 0) {
      return CompletableFuture.completedFuture(List.of());
    }
    List<Integer> messages = lacking(CachedFetchItem.class);
    return contents
        .summariesOfExisting(account, idsOf(messages))
        .thenApply(summaries -> setFromSummaries(messages, summaries));
  }

  private List<HeaderRange> setFromSummaries(
      List<Integer> messages, List<Optional<MessageSummary>> summaries) {
    ImapResponseWriter buffer = new ImapResponseWriter(1024);
    List<HeaderRange> headers = new ArrayList<>();
    for (int i = 0; i < summaries.size(); i++) {
      if (summaries.get(i).isEmpty()) {
        continue;
      }
      int message = messages.get(i);
      MessageSummary summary = summaries.get(i).get();
      setFromSummary(message, summary, buffer);
      if (lacks(message, FromHeader.class)
          && summary.headerSize() <= CachedHeaderFields.MAX_HEADER_BYTES) {
        headers.add(
            new HeaderRange(
                message, SmallRange.of(ids[message], summary, 0, (int) summary.headerSize())));
      }
    }
    return headers;
  }

  private CompletionStage<Void> loadHeaders(List<HeaderRange> headers) {
    if (headers.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    List<SmallRange> ranges = new ArrayList<>();
    for (int bytes = 0; ranges.size() < headers.size() && bytes < READ_BYTES; ) {
      SmallRange range = headers.get(ranges.size()).range();
      ranges.add(range);
      bytes += range.length();
    }
    return contents
        .readSmall(account, ranges)
        .thenCompose(
            read -> {
              for (int i = 0; i < read.size(); i++) {
                if (read.get(i).isPresent() && read.get(i).get().size() == ranges.get(i).length()) {
                  setFromHeader(headers.get(i).message(), read.get(i).get());
                }
              }
              return loadHeaders(headers.subList(ranges.size(), headers.size()));
            });
  }

  private void setFromHeader(int message, ByteString header) {
    if (header.size() > CachedHeaderFields.MAX_HEADER_BYTES) {
      return;
    }
    for (int s = 0; s < columns.length; s++) {
      if (value(message, s) == null && columns[s].item() instanceof FromHeader item) {
        set(message, s, item.fields().extract(header.toArrayUnsafe()));
      }
    }
  }

  private void setFromSummary(int message, MessageSummary summary, ImapResponseWriter buffer) {
    for (int s = 0; s < columns.length; s++) {
      if (value(message, s) == null && columns[s].item() instanceof FromSummary item) {
        set(message, s, item.render(summary, buffer));
      }
    }
  }

  private void set(int message, int column, byte[] value) {
    values[message * columns.length + column] = columns[column].column().put(ids[message], value);
    unknown--;
    sizeInBytes += value.length;
  }
}
