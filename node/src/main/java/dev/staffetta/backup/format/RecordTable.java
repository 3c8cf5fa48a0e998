package dev.staffetta.backup.format;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.staffetta.backup.proto.PageRef;
import dev.staffetta.backup.proto.TablePage;
import dev.staffetta.backup.proto.TableRow;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** Reads a table by key, with a few pages in memory. Not thread-safe. */
public final class RecordTable implements ReplicaReader {
  private static final int CACHED_PAGES = 16;

  private final List<ByteString> lastKeys;
  private final IntFunction<List<TableRow>> loader;
  private final LinkedHashMap<Integer, List<TableRow>> cache =
      new LinkedHashMap<>(CACHED_PAGES, 0.75f, true);

  /** A table whose pages end with these keys, and are read by their number. */
  public RecordTable(List<ByteString> lastKeys, IntFunction<List<TableRow>> loader) {
    this.lastKeys = lastKeys;
    this.loader = loader;
  }

  /** A table of a backup. */
  public static RecordTable of(PackReader packs, List<PageRef> pages) {
    return new RecordTable(
        Lists.transform(pages, PageRef::getLastKey),
        number -> packs.readPage(pages.get(number), TablePage.parser()).getRowsList());
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    try (KeyValueScan scan = scan(new KeyRange(key, Arrays.copyOf(key, key.length + 1)))) {
      return scan.hasNext() ? Optional.of(scan.next().value()) : Optional.empty();
    }
  }

  @Override
  public KeyValueScan scan(KeyRange range) {
    return new Scan(
        UnsafeByteOperations.unsafeWrap(range.from()), UnsafeByteOperations.unsafeWrap(range.to()));
  }

  private List<TableRow> page(int number) {
    List<TableRow> rows = cache.computeIfAbsent(number, loader::apply);
    if (cache.size() > CACHED_PAGES) {
      cache.remove(cache.keySet().iterator().next());
    }
    return rows;
  }

  private static int firstNotBefore(List<ByteString> keys, ByteString key) {
    int found = Collections.binarySearch(keys, key, TableCursor.ORDER);
    return found < 0 ? -found - 1 : found;
  }

  private final class Scan extends AbstractIterator<KeyValueScan.Pair> implements KeyValueScan {
    private final ByteString from;
    private final ByteString to;
    private int nextPage;
    private Iterator<TableRow> rows = Collections.emptyIterator();

    Scan(ByteString from, ByteString to) {
      this.from = from;
      this.to = to;
      this.nextPage = firstNotBefore(lastKeys, from);
    }

    @Override
    protected KeyValueScan.Pair computeNext() {
      while (!rows.hasNext()) {
        if (nextPage == lastKeys.size()) {
          return endOfData();
        }
        List<TableRow> page = page(nextPage++);
        rows = page.listIterator(firstNotBefore(Lists.transform(page, TableRow::getKey), from));
      }
      TableRow row = rows.next();
      return TableCursor.ORDER.compare(row.getKey(), to) < 0
          ? new KeyValueScan.Pair(row.getKey().toByteArray(), row.getValue()::toByteArray)
          : endOfData();
    }

    @Override
    public void close() {}
  }
}
