package dev.staffetta.relay;

import dev.staffetta.model.ContentId;
import dev.staffetta.relay.QueueChange.ExpiredItem;
import dev.staffetta.relay.route.RouteName;
import dev.staffetta.smtp.client.LineTruncator;
import dev.staffetta.store.keys.DueIndex;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Reads a queue's keys. Every call may block on the disk. */
record QueueReader(ReplicaReader reader) {
  private static final int SCAN_BATCH_SIZE = 10_000;

  /** To step over so many keys costs about what it does to search for the one behind them. */
  static final int MAX_SKIPS_BEFORE_SEEK = 32;

  /** What waits for a destination; changed by {@link #counts} only. */
  private static final class DestinationCount {
    long waiting;
    long recipients;
    long held;
    long oldestMillis = Long.MAX_VALUE;
  }

  /**
   * Which items of a destination are wanted.
   *
   * @param now those that are due then
   * @param horizon those that are due after it too, since a wrong clock scheduled them
   * @param after this key; empty: from the first
   * @param without these
   * @param isBack those, too, that wait for the destination, whenever they are due
   */
  record DueQuery(
      String destination,
      Instant now,
      Instant horizon,
      Optional<byte[]> after,
      Set<ContentId> without,
      boolean isBack,
      int limit) {}

  /**
   * Some of them.
   *
   * @param nextDueMillis of those that were passed over
   * @param last key that was looked at; empty: there are no more
   */
  record DuePage(List<QueueItem> items, long nextDueMillis, Optional<byte[]> last) {}

  boolean isKnown(ContentId id) {
    return reader.get(QueueKeys.item(id)).isPresent()
        || reader.get(QueueKeys.finished(id)).isPresent();
  }

  /** What tells of contents that are made from now on; other nodes' clocks may be ahead. */
  DuplicateContentFilter duplicateFilter(Instant now) {
    ContentId after = ContentId.firstOf(now);
    ContentId before = ContentId.firstOf(now.plus(DuplicateContentFilter.FUTURE_WINDOW));
    List<ContentId> had = new ArrayList<>();
    try (KeyValueScan scan = reader.scan(QueueKeys.ofContents(after, before))) {
      for (int seen = 0; scan.hasNext(); seen++) {
        if (seen >= DuplicateContentFilter.MAX_IDS) {
          return DuplicateContentFilter.unknown();
        }
        RelayQueueCommand.id(QueueKeys.nameOfMessage(scan.next().key())).ifPresent(had::add);
      }
    }
    return new DuplicateContentFilter(after, before, had);
  }

  /** When each destination's first item is due. How many wait behind it costs next to nothing. */
  Map<String, Long> firstDue() {
    Map<String, Long> first = new HashMap<>();
    Optional<KeyRange> rest = Optional.of(QueueKeys.allDue());
    while (rest.isPresent()) {
      rest = addFirstDue(rest.get(), first);
    }
    return first;
  }

  /** Of one stretch; returns what is left behind it. */
  private Optional<KeyRange> addFirstDue(KeyRange range, Map<String, Long> first) {
    try (KeyValueScan scan = reader.scan(range)) {
      int behindFirst = 0;
      for (int seen = 0; scan.hasNext(); seen++) {
        byte[] key = scan.next().key();
        String destination = QueueKeys.destinationOfDue(key);
        boolean isFirst = first.putIfAbsent(destination, QueueKeys.millisOfDue(key)) == null;
        behindFirst = isFirst ? 0 : behindFirst + 1;
        if (behindFirst >= MAX_SKIPS_BEFORE_SEEK || seen >= SCAN_BATCH_SIZE) {
          return Optional.of(new KeyRange(QueueKeys.allDue(destination).to(), range.to()));
        }
      }
      return Optional.empty();
    }
  }

  /** By destination; one look at each key, in stretches that hold nothing back for long. */
  private Map<String, DestinationCount> counts() {
    Map<String, DestinationCount> counts = new TreeMap<>();
    KeyRange range = QueueKeys.allDue();
    while (true) {
      byte[] last = null;
      try (KeyValueScan scan = reader.scan(range)) {
        for (int i = 0; i < SCAN_BATCH_SIZE && scan.hasNext(); i++) {
          KeyValueScan.Pair pair = scan.next();
          last = pair.key();
          DestinationCount count =
              counts.computeIfAbsent(
                  RouteName.parse(QueueKeys.destinationOfDue(last)).destination(),
                  name -> new DestinationCount());
          long due = QueueKeys.millisOfDue(last);
          count.waiting++;
          count.held += due == QueueKeys.HELD ? 1 : 0;

          ByteBuffer value = ByteBuffer.wrap(pair.value());
          count.oldestMillis = Math.min(count.oldestMillis, value.getLong());
          count.recipients += value.getInt();
        }
      }
      if (last == null) {
        return counts;
      }
      range = range.after(last);
    }
  }

  /** Items of a destination that are due; going on after the last key costs what is left only. */
  DuePage due(DueQuery wanted) {
    KeyRange all = QueueKeys.allDue(wanted.destination());
    return due(
        wanted, wanted.after().map(all::after).orElse(all), new ArrayList<>(), Long.MAX_VALUE);
  }

  private DuePage due(DueQuery wanted, KeyRange range, List<QueueItem> items, long nextDueMillis) {
    long next = nextDueMillis;
    long horizon = wanted.horizon().toEpochMilli();
    byte[] last = new byte[0];
    try (KeyValueScan scan = reader.scan(range)) {
      for (int seen = 0; scan.hasNext(); seen++) {
        if (items.size() >= wanted.limit() || seen >= SCAN_BATCH_SIZE) {
          return new DuePage(items, next, Optional.of(last));
        }
        byte[] key = scan.next().key();
        long due = QueueKeys.millisOfDue(key);
        if (due == QueueKeys.HELD) {
          break;
        }
        boolean isDue = due <= wanted.now().toEpochMilli() || due > horizon;
        if (!isDue && !wanted.isBack()) {
          byte[] beyond = QueueKeys.due(wanted.destination(), horizon + 1, new ContentId(0, 0));
          return due(wanted, new KeyRange(beyond, range.to()), items, Math.min(next, due));
        }
        last = key;
        ContentId id = StoreKeys.idAtEnd(key);
        if (wanted.without().contains(id)) {
          continue;
        }
        Optional<QueueItem> item = item(id);
        if (item.isPresent() && (isDue || item.get().waitsForDestination())) {
          items.add(item.get());
        } else if (item.isPresent()) {
          next = Math.min(next, due);
        }
      }
    }
    return new DuePage(items, next, Optional.empty());
  }

  Optional<QueueItem> item(ContentId id) {
    return reader.get(QueueKeys.item(id)).map(QueueItemCodec::read);
  }

  /** How much waits, with the destinations that have most. */
  RelayQueueCommand.Sizes sizes(int limit) {
    List<RelayQueueCommand.DestinationSize> sizes =
        counts().entrySet().stream()
            .map(
                e ->
                    new RelayQueueCommand.DestinationSize(
                        e.getKey(),
                        e.getValue().waiting,
                        e.getValue().recipients,
                        e.getValue().held,
                        e.getValue().oldestMillis))
            .sorted(Comparator.comparingLong(RelayQueueCommand.DestinationSize::waiting).reversed())
            .toList();
    return new RelayQueueCommand.Sizes(
        new RelayQueueCommand.DestinationSize(
            "",
            sizes.stream().mapToLong(RelayQueueCommand.DestinationSize::waiting).sum(),
            sizes.stream().mapToLong(RelayQueueCommand.DestinationSize::recipients).sum(),
            sizes.stream().mapToLong(RelayQueueCommand.DestinationSize::held).sum(),
            sizes.stream()
                .mapToLong(RelayQueueCommand.DestinationSize::oldestMillis)
                .min()
                .orElse(Long.MAX_VALUE)),
        sizes.size(),
        sizes.stream().limit(limit).toList());
  }

  /**
   * Items, ascending by id.
   *
   * @param domain empty text: all
   */
  List<QueueItem> list(String domain, Optional<ContentId> after, int limit) {
    List<QueueItem> items = new ArrayList<>();
    boolean isOfAll = domain.isEmpty();
    KeyRange all = isOfAll ? QueueKeys.items() : QueueKeys.ofDestination(domain);
    Optional<KeyRange> rest =
        after.map(
            id -> all.after(isOfAll ? QueueKeys.item(id) : QueueKeys.ofDestination(domain, id)));
    try (KeyValueScan scan = reader.scan(rest.orElse(all))) {
      while (items.size() < limit && scan.hasNext()) {
        KeyValueScan.Pair pair = scan.next();
        if (isOfAll) {
          items.add(QueueItemCodec.read(pair.value()));
        } else {
          item(StoreKeys.idAtEnd(pair.key())).ifPresent(items::add);
        }
      }
    }
    return items;
  }

  /** Of a Message-ID, content id or item id, waiting or finished. */
  List<QueueItem> trace(String name, int limit) {
    Set<ContentId> ids = new LinkedHashSet<>();
    RelayQueueCommand.id(name).ifPresent(ids::add);
    // A long Message-ID is kept cut; items of earlier versions have all of it.
    for (String kept : new LinkedHashSet<>(List.of(name, LineTruncator.truncate(name)))) {
      try (KeyValueScan scan = reader.scan(QueueKeys.ofMessage(kept))) {
        while (ids.size() < limit && scan.hasNext()) {
          ids.add(StoreKeys.idAtEnd(scan.next().key()));
        }
      }
    }
    return ids.stream()
        .flatMap(
            id ->
                item(id)
                    .or(() -> reader.get(QueueKeys.finished(id)).map(QueueItemCodec::read))
                    .stream())
        .toList();
  }

  List<ExpiredItem> finishedBefore(Instant time, int limit) {
    return reader.firstKeys(DueIndex.QUEUE_FINISH_TIME.before(time), limit).stream()
        .map(
            key ->
                new ExpiredItem(
                    key,
                    reader
                        .get(QueueKeys.finished(StoreKeys.idAtEnd(key)))
                        .map(QueueItemCodec::read)))
        .toList();
  }
}
