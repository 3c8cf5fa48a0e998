package dev.staffetta.journal;

import dev.staffetta.store.content.ContentReference;
import dev.staffetta.store.content.InlineContent;
import java.util.List;

/**
 * An event that adds or removes its entity's references to contents, or carries small contents.
 * They are written in the event's own batch, atomically with it. The methods are called once, when
 * the event is written; the event's serialized form need not include this data.
 */
public interface ContentReferencingEvent extends SpaceFreeingEvent {
  /** Contents written with the event. */
  default List<? extends InlineContent> contents() {
    return List.of();
  }

  /**
   * References that begin. Their contents must be there, or be among {@link #contents}; else the
   * write fails.
   */
  default List<ContentReference> starts() {
    return List.of();
  }

  /** References that end. A content that loses its last one stays for the grace time. */
  default List<ContentReference> stops() {
    return List.of();
  }

  /** Unless told otherwise: an event that adds nothing. */
  @Override
  default boolean freesSpace() {
    return contents().isEmpty() && starts().isEmpty();
  }
}
