package dev.staffetta.relay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.mime.MessageParser;
import dev.staffetta.store.content.SmallContent;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class RecentContentCacheTest {
  private final RecentContentCache recent = new RecentContentCache(1000);
  private final List<QueueItem> items =
      IntStream.range(0, 12).mapToObj(i -> (QueueItem) QueueItems.sample(new Random(i))).toList();

  @Test
  void cachedContentCanBeTakenOnlyOnce() {
    recent.keep(items.get(0), content(items.get(0), 10));
    assertThat(recent.take(items.get(0))).map(c -> c.bytes().size()).contains(10);
    assertThat(recent.take(items.get(0))).isEmpty();
  }

  @Test
  void oldestEntriesAreEvictedFirst() {
    items.forEach(item -> recent.keep(item, content(item, 100)));
    assertThat(items.stream().map(item -> recent.take(item).isPresent()))
        .containsExactly(false, false, true, true, true, true, true, true, true, true, true, true);
    // Taking entries has freed space.
    items.stream().limit(10).forEach(item -> recent.keep(item, content(item, 100)));
    assertThat(items.stream().limit(10)).allMatch(item -> recent.take(item).isPresent());
  }

  @Test
  void oversizedContentIsNotCachedAndEvictsNothing() {
    recent.keep(items.get(0), content(items.get(0), 10));
    recent.keep(items.get(1), content(items.get(1), 1001));
    assertThat(recent.take(items.get(1))).isEmpty();
    assertThat(recent.take(items.get(0))).isPresent();
  }

  private static SmallContent content(QueueItem item, int size) {
    ByteString bytes = ByteString.fromArray(new byte[size]);
    return new SmallContent(item.content(), MessageParser.parse(bytes), bytes);
  }
}
