package dev.staffetta.sieve;

import dev.staffetta.model.FlagSet;
import dev.staffetta.model.Keywords;
import dev.staffetta.model.SystemFlags;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Lists of flags as scripts write them: names with spaces between, in one text or in several (RFC
 * 5232 2).
 */
final class SieveFlagLists {
  /** The variable whose flags a mail gets if nothing else is said; no script can name it. */
  static final String INTERNAL = "";

  /** Splitting and sorting an octet costs about as much as comparing this many. */
  private static final int EFFORT_PER_OCTET = 100;

  private SieveFlagLists() {}

  /** Each flag once, in the order in which they were named. */
  static List<String> of(List<String> texts, SieveExecution run) throws SieveRuntimeException {
    for (String text : texts) {
      run.chargeOctets(EFFORT_PER_OCTET * text.length());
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
    return FlagSet.of(flags.stream().filter(SieveFlagLists::isFlag).toList());
  }

  private static boolean isFlag(String flag) {
    return SystemFlags.system(flag).isPresent()
        || (flag.length() <= Keywords.MAX_LENGTH
            && flag.chars().allMatch(c -> c > ' ' && c < 0x7f && "(){%*\"\\]".indexOf(c) < 0));
  }

  /** The flags of a mail that is filed: those named there, else those of the internal variable. */
  static FlagSet ofMail(Optional<List<SieveString>> named, SieveExecution run)
      throws SieveRuntimeException {
    return set(
        of(
            named.isPresent()
                ? SieveString.expand(run, named.get())
                : List.of(run.variable(INTERNAL)),
            run));
  }
}
