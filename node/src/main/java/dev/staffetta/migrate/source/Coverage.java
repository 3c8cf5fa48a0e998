package dev.staffetta.migrate.source;

import com.google.common.collect.ImmutableList;
import java.util.List;
import java.util.OptionalLong;

/**
 * How much of a source's folder its listing covers. The import compares the listed, left out and
 * skipped messages with the source's own count. If the listing is incomplete, the import still
 * copies what is listed, but fails and expunges nothing in that folder.
 *
 * @param count the messages that the source itself says the folder has; empty if it does not say
 * @param leftOut messages that are not imported on purpose, which is no failure
 * @param skipped messages that exist but cannot be listed; they make the listing incomplete
 * @param gaps other reasons why messages may be missing; they make the listing incomplete
 */
public record Coverage(
    OptionalLong count, List<LeftOut> leftOut, List<Skipped> skipped, List<String> gaps) {
  /** The coverage of a listing that contains every message of the folder. */
  public static final Coverage COMPLETE =
      new Coverage(OptionalLong.empty(), List.of(), List.of(), List.of());

  /**
   * Messages that are left out for one reason. {@code --expunge} treats them as no longer in the
   * folder.
   *
   * @param reason completes "3 messages are left out: "
   */
  public record LeftOut(long count, String reason) {}

  /**
   * A message that cannot be imported.
   *
   * @param location where the source has it: a UID, a file name or an offset
   */
  public record Skipped(String location, String reason) {}

  public Coverage withCount(long messages) {
    return new Coverage(OptionalLong.of(messages), leftOut, skipped, gaps);
  }

  /** Adds messages that are left out; returns this coverage unchanged if {@code messages} is 0. */
  public Coverage withLeftOut(long messages, String reason) {
    return messages == 0
        ? this
        : new Coverage(count, plus(leftOut, List.of(new LeftOut(messages, reason))), skipped, gaps);
  }

  public Coverage withSkipped(List<Skipped> more) {
    return new Coverage(count, leftOut, plus(skipped, more), gaps);
  }

  public Coverage withGaps(List<String> more) {
    return new Coverage(count, leftOut, skipped, plus(gaps, more));
  }

  public long leftOutCount() {
    return leftOut.stream().mapToLong(LeftOut::count).sum();
  }

  /** How many messages of the source's own count are neither listed nor explained. */
  public long unlisted(int listed) {
    return Math.max(0, count.orElse(0) - listed - leftOutCount() - skipped.size());
  }

  /**
   * Whether the listing is complete, so that any message not among the {@code listed} items is gone
   * or left out on purpose.
   */
  public boolean isComplete(int listed) {
    return unlisted(listed) == 0 && skipped.isEmpty() && gaps.isEmpty();
  }

  private static <T> List<T> plus(List<T> existing, List<T> more) {
    return ImmutableList.<T>builder().addAll(existing).addAll(more).build();
  }
}
