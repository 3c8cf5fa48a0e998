package dev.staffetta.journal;

/** An event that may ask to be written even when the disk is nearly full. */
public interface SpaceFreeingEvent {
  /**
   * Whether it leaves the disk emptier, sooner or later, or is on the way to that: a removal, or
   * the mark that leads to one.
   */
  boolean freesSpace();
}
