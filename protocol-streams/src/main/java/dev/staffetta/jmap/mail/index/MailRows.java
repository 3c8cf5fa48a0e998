package dev.staffetta.jmap.mail.index;

import dev.staffetta.ports.ContentId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * All emails of an account, sorted by id, which is roughly their order of arrival. Immutable: a
 * change returns a new table that shares all untouched segments.
 */
final class MailRows {
  static final MailRows NONE = new MailRows(List.of());

  /** Mails in a full piece. */
  private static final int CAPACITY = 512;

  private final MailRow[][] pieces;
  private final int size;

  private MailRows(List<MailRow[]> pieces) {
    this.pieces = pieces.toArray(MailRow[][]::new);
    this.size = pieces.stream().mapToInt(piece -> piece.length).sum();
  }

  int size() {
    return size;
  }

  void forEach(Consumer<MailRow> action) {
    for (MailRow[] piece : pieces) {
      for (MailRow row : piece) {
        action.accept(row);
      }
    }
  }

  Optional<MailRow> find(ContentId id) {
    int low = 0;
    int high = pieces.length - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (pieces[middle][0].compareTo(id) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return pieces.length == 0 ? Optional.empty() : find(pieces[low], id);
  }

  private static Optional<MailRow> find(MailRow[] piece, ContentId id) {
    int low = 0;
    int high = piece.length - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = piece[middle].compareTo(id);
      if (order == 0) {
        return Optional.of(piece[middle]);
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return Optional.empty();
  }

  /** With other rows for some ids; empty: without one. */
  MailRows with(SortedMap<ContentId, Optional<MailRow>> changes) {
    if (changes.isEmpty()) {
      return this;
    }
    List<MailRow[]> result = new ArrayList<>(pieces.length + 1);
    SortedMap<ContentId, Optional<MailRow>> left = changes;
    for (int i = 0; i < pieces.length; i++) {
      boolean isLast = i + 1 == pieces.length;
      SortedMap<ContentId, Optional<MailRow>> here =
          isLast ? left : left.headMap(pieces[i + 1][0].id());
      if (here.isEmpty()) {
        result.add(pieces[i]);
      } else {
        merge(pieces[i], here, result);
      }
      left = isLast ? Collections.emptySortedMap() : left.tailMap(pieces[i + 1][0].id());
    }
    if (pieces.length == 0) {
      merge(new MailRow[0], changes, result);
    }
    return new MailRows(result);
  }

  private static void merge(
      MailRow[] piece, Map<ContentId, Optional<MailRow>> changes, List<MailRow[]> into) {
    List<MailRow> merged = new ArrayList<>(piece.length + changes.size());
    int next = 0;
    for (Map.Entry<ContentId, Optional<MailRow>> change : changes.entrySet()) {
      while (next < piece.length && piece[next].compareTo(change.getKey()) < 0) {
        merged.add(piece[next++]);
      }
      if (next < piece.length && piece[next].compareTo(change.getKey()) == 0) {
        next++;
      }
      change.getValue().ifPresent(merged::add);
    }
    while (next < piece.length) {
      merged.add(piece[next++]);
    }
    for (int from = 0; from < merged.size(); from += CAPACITY) {
      into.add(
          merged.subList(from, Math.min(from + CAPACITY, merged.size())).toArray(MailRow[]::new));
    }
  }
}
