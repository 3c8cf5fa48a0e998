package dev.staffetta.jmap.mail.index;

import dev.staffetta.model.ContentId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * All emails of an account, sorted by id, which is roughly their order of arrival. Immutable: a
 * change returns a new table that shares all untouched segments.
 */
final class EmailRowTable {
  static final EmailRowTable NONE = new EmailRowTable(List.of());

  /** Mails in a full piece. */
  private static final int SEGMENT_CAPACITY = 512;

  private final EmailRow[][] pieces;
  private final int size;

  private EmailRowTable(List<EmailRow[]> pieces) {
    this.pieces = pieces.toArray(EmailRow[][]::new);
    this.size = pieces.stream().mapToInt(piece -> piece.length).sum();
  }

  int size() {
    return size;
  }

  void forEach(Consumer<EmailRow> action) {
    for (EmailRow[] piece : pieces) {
      for (EmailRow row : piece) {
        action.accept(row);
      }
    }
  }

  Optional<EmailRow> find(ContentId id) {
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

  private static Optional<EmailRow> find(EmailRow[] piece, ContentId id) {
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

  /** Only the emails in these mailboxes, without their locations in others. */
  EmailRowTable restrictedTo(Set<Long> mailboxes) {
    List<EmailRow[]> result = new ArrayList<>();
    List<EmailRow> kept = new ArrayList<>(SEGMENT_CAPACITY);
    for (EmailRow[] piece : pieces) {
      for (EmailRow row : piece) {
        row.restrictedTo(mailboxes).ifPresent(kept::add);
      }
      if (!kept.isEmpty()) {
        result.add(kept.toArray(EmailRow[]::new));
        kept.clear();
      }
    }
    return new EmailRowTable(result);
  }

  /** With other rows for some ids; empty: without one. */
  EmailRowTable with(SortedMap<ContentId, Optional<EmailRow>> changes) {
    if (changes.isEmpty()) {
      return this;
    }
    List<EmailRow[]> result = new ArrayList<>(pieces.length + 1);
    SortedMap<ContentId, Optional<EmailRow>> left = changes;
    for (int i = 0; i < pieces.length; i++) {
      boolean isLast = i + 1 == pieces.length;
      SortedMap<ContentId, Optional<EmailRow>> here =
          isLast ? left : left.headMap(pieces[i + 1][0].id());
      if (here.isEmpty()) {
        result.add(pieces[i]);
      } else {
        merge(pieces[i], here, result);
      }
      left = isLast ? Collections.emptySortedMap() : left.tailMap(pieces[i + 1][0].id());
    }
    if (pieces.length == 0) {
      merge(new EmailRow[0], changes, result);
    }
    return new EmailRowTable(result);
  }

  private static void merge(
      EmailRow[] piece, Map<ContentId, Optional<EmailRow>> changes, List<EmailRow[]> into) {
    List<EmailRow> merged = new ArrayList<>(piece.length + changes.size());
    int next = 0;
    for (Map.Entry<ContentId, Optional<EmailRow>> change : changes.entrySet()) {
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
    for (int from = 0; from < merged.size(); from += SEGMENT_CAPACITY) {
      into.add(
          merged
              .subList(from, Math.min(from + SEGMENT_CAPACITY, merged.size()))
              .toArray(EmailRow[]::new));
    }
  }
}
