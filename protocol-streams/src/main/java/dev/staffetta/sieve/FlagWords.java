package dev.staffetta.sieve;

import dev.staffetta.ports.FlagSet;
import dev.staffetta.ports.Flags;
import dev.staffetta.ports.Keywords;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Lists of flags as scripts write them: names with spaces between, in one text or in several (RFC
 * 5232 2).
 */
final class FlagWords {
  /** The variable whose flags a mail gets if nothing else is said; no script can name it. */
  static final String INTERNAL = "";

  /** Splitting and sorting an octet costs about as much as comparing this many. */
  private static final int EFFORT_PER_OCTET = 100;

  private FlagWords() {}

  /** Each flag once, in the order in which they were named. */
  static List<String> of(List<String> texts, Run run) throws RunFault {
    for (String text : texts) {
      run.look(EFFORT_PER_OCTET * text.length());
    }
    return of(texts);
  }

  /** The same without counting effort, for flags that were counted. */
  static List<String> of(List<String> texts) {
    TreeSet<String> seen = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    List<String> flags = new ArrayList<>();
    for (String text : texts) {
      Arrays.stream(text.split(" +", -1))
          .filter(flag -> !flag.isEmpty() && seen.add(flag))
          .forEach(flags::add);
    }
    return flags;
  }

  /** Those that a message can have; the others are passed over (RFC 5232 2). */
  static FlagSet set(List<String> flags) {
    return FlagSet.of(flags.stream().filter(FlagWords::isFlag).toList());
  }

  private static boolean isFlag(String flag) {
    return Flags.system(flag).isPresent()
        || (flag.length() <= Keywords.MAX_LENGTH
            && flag.chars().allMatch(c -> c > ' ' && c < 0x7f && "(){%*\"\\]".indexOf(c) < 0));
  }

  /** The flags of a mail that is filed: those named there, else those of the internal variable. */
  static FlagSet ofMail(Optional<List<Text>> named, Run run) throws RunFault {
    return set(
        of(named.isPresent() ? Text.in(run, named.get()) : List.of(run.variable(INTERNAL)), run));
  }
}
