package dev.staffetta.incoming.learning;

import dev.staffetta.junk.Features;
import dev.staffetta.junk.JunkModel;
import dev.staffetta.junk.JunkVerdict;
import java.util.Optional;

/**
 * The verdict of a user's spam model on a message, and the automatic training that follows from it.
 * That is needed because most users only ever mark spam.
 *
 * @param lesson to the reader: whether it is junk; empty: nothing
 * @param isExample whether it shows the others of his domain what good mail is like
 */
public record Hearing(JunkVerdict verdict, Optional<Boolean> lesson, boolean isExample) {
  /** Too little was taught. */
  static final Hearing UNKNOWN = new Hearing(JunkVerdict.UNKNOWN, Optional.empty(), false);

  /**
   * @param own what the reader taught
   * @param others likewise
   */
  static Hearing of(Features features, JunkModel own, JunkModel others) {
    JunkVerdict verdict = own.judge(features, others);
    return new Hearing(
        verdict, own.unaskedLesson(features, verdict), !verdict.isJunk() && others.lacksGood());
  }
}
