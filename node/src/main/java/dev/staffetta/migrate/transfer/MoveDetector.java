package dev.staffetta.migrate.transfer;

import com.google.common.collect.Lists;
import dev.staffetta.migrate.source.ImportLimits;
import dev.staffetta.migrate.source.MailSource.Item;
import dev.staffetta.migrate.transfer.ImportLedger.Place;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tells a message that was imported before, and has since moved on either side, from a further
 * copy. It counts: a copy is imported only if the source lists more of a message than the {@link
 * ImportLedger} says were brought, or if this run will expunge one. It serves one pass over the
 * folders, on one thread.
 */
final class MoveDetector {
  private final ImportLedger ledger;
  private final ImportLimits limits;
  private final Map<String, Observation> observations = new HashMap<>();

  /** The fingerprints in the import records of the observed folders. */
  private final Map<Place, HashBag> recorded = new EnumMap<>(Place.class);

  private HashBag absent = HashBag.EMPTY;

  /**
   * The fingerprints of one folder.
   *
   * @param listed those that the source has there
   * @param leaving those of copies here that this run will expunge if the message has moved
   */
  record Observation(Place place, HashBag listed, HashBag leaving) {
    int size() {
      return listed.size() + leaving.size();
    }
  }

  MoveDetector(ImportLedger ledger, ImportLimits limits) {
    this.ledger = ledger;
    this.limits = limits;
  }

  /**
   * Replaces what is known of a folder.
   *
   * @param records what its import records name. The ledger lacks these if the run that wrote them
   *     was interrupted
   */
  void observe(String folder, Observation observation, HashBag records) {
    int heldBefore = observations.containsKey(folder) ? observations.get(folder).size() : 0;
    limits.holdForFolderList((long) Long.BYTES * Math.max(0, observation.size() - heldBefore));
    if (observations.put(folder, observation) == null) {
      addRecords(observation.place(), records);
    }
  }

  /** Counts further import records of an observed folder, unless the ledger has as many. */
  void addRecords(Place place, HashBag records) {
    limits.holdForFolderList((long) Long.BYTES * records.size());
    HashBag all = recorded.merge(place, records, HashBag::plus);
    records
        .distinct()
        .forEach(one -> ledger.addCopies(place, one, all.count(one) - ledger.copies(place, one)));
  }

  /** Notes messages that the source lists in a folder that does not hold them here. */
  void addAbsent(HashBag fingerprints) {
    limits.holdForFolderList((long) Long.BYTES * fingerprints.size());
    absent = absent.plus(fingerprints);
  }

  /** Whether any folder that was observed has a message. */
  boolean isListed(long fingerprint) {
    return observations.values().stream().anyMatch(seen -> seen.listed().contains(fingerprint));
  }

  /** What must not be expunged from any folder, because that may be the last copy. */
  HashBag absent() {
    return absent;
  }

  /** The fingerprints of those of the messages of which a copy was imported before. */
  HashBag knownAmong(Place place, List<Item> missing) {
    HashBag all = HashBag.of(missing.stream().mapToLong(item -> item.original().fingerprint()));
    return HashBag.of(all.distinct().filter(one -> copiesFor(place, one) > 0));
  }

  /**
   * Whether a folder must be listed now, to count these messages. If it had one earlier in this
   * run, that may have moved since.
   */
  boolean needsListing(String folder, HashBag known) {
    return !observations.containsKey(folder)
        || known.distinct().anyMatch(observations.get(folder).listed()::contains);
  }

  /** Those of a folder's missing messages that are no further copies. */
  Set<Item> movedAmong(String folder, Place place, List<Item> missing) {
    HashBag known = knownAmong(place, missing);
    Map<Long, Integer> surplus = new HashMap<>();
    Set<Item> moved = new HashSet<>();
    // The newest are the further copies.
    for (Item item : Lists.reverse(missing)) {
      long fingerprint = item.original().fingerprint();
      if (known.contains(fingerprint)) {
        int left = surplus.computeIfAbsent(fingerprint, one -> surplusOf(one, folder, place));
        surplus.put(fingerprint, left - 1);
        if (left <= 0) {
          moved.add(item);
        }
      }
    }
    return moved;
  }

  /** The ledger also counts copies that are gone on both sides, so it cannot veto a move. */
  private int surplusOf(long fingerprint, String folder, Place place) {
    int listed = 0;
    int leaving = 0;
    for (Map.Entry<String, Observation> entry : observations.entrySet()) {
      Observation seen = entry.getValue();
      if (place == Place.JUNK_OR_TRASH || seen.place() == place) {
        listed += seen.listed().count(fingerprint);
      }
      leaving += entry.getKey().equals(folder) ? 0 : seen.leaving().count(fingerprint);
    }
    return leaving + Math.max(0, listed - copiesFor(place, fingerprint));
  }

  /** A copy in Junk or Trash is no substitute for one in another folder. */
  private int copiesFor(Place place, long fingerprint) {
    return ledger.copies(Place.KEPT, fingerprint)
        + (place == Place.KEPT ? 0 : ledger.copies(place, fingerprint));
  }
}
