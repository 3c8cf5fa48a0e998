package dev.staffetta.nemesis.relay;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks that nothing arrives while its sender is held or after its discard, and nothing twice
 * without a known cause.
 */
final class HoldChecker {
  private HoldChecker() {}

  /** The verdict of {@link RelayChecker}, which does not wait for mail that may be discarded. */
  static RelayVerdict verdict(RelayHistory history, List<HoldPeriod> holds) {
    RelayVerdict verdict = RelayChecker.check(history);
    Set<String> waiting = new LinkedHashSet<>(verdict.waiting());
    history.submissions().stream()
        .filter(submission -> holds.stream().anyMatch(hold -> hold.mayDiscard(submission)))
        .forEach(submission -> submission.message().recipients().forEach(waiting::remove));
    return new RelayVerdict(verdict.violations(), List.copyOf(waiting), verdict.duplicates());
  }

  static List<String> violations(RelayHistory history, List<HoldPeriod> holds) {
    Map<String, List<Receipt>> receipts =
        history.receipts().stream().collect(Collectors.groupingBy(Receipt::recipient));
    Set<String> bounced =
        history.bounces().stream().map(Bounce::recipient).collect(Collectors.toSet());
    List<String> violations = new ArrayList<>();
    for (Submission submission : history.submissions()) {
      boolean isDiscarded = holds.stream().anyMatch(hold -> hold.mustDiscard(submission));
      for (String recipient : submission.message().recipients()) {
        if (isDiscarded && (receipts.containsKey(recipient) || bounced.contains(recipient))) {
          violations.add("sent or bounced although discarded: " + recipient);
        }
        for (Receipt receipt : receipts.getOrDefault(recipient, List.of())) {
          holds.stream()
              .filter(hold -> hold.forbids(submission, receipt.nanos()))
              .forEach(hold -> violations.add("sent while held: " + receipt + " in " + hold));
        }
      }
    }
    int unexplained = RelayChecker.check(history).duplicates().other();
    if (unexplained > 0) {
      violations.add(unexplained + " duplicates outside the window of RFC 1047");
    }
    if (holds.stream().allMatch(hold -> hold.messages() == 0)) {
      violations.add("no message was held, so the run proves nothing");
    }
    return violations;
  }
}
