package dev.staffetta.nemesis.relay;

import java.util.OptionalLong;

/**
 * One hold. Times are those of {@link System#nanoTime}.
 *
 * @param sender an address or a domain
 * @param acknowledged from when new mail must wait
 * @param applied from when no delivery is in progress either
 * @param discarded when the discard of the mail accepted since the request was first requested
 * @param released when the release was first requested
 * @param messages how many were held
 */
record HoldPeriod(
    String sender,
    long requested,
    long acknowledged,
    long applied,
    OptionalLong discarded,
    long released,
    long messages) {
  boolean forbids(Submission submission, long arrival) {
    return covers(submission)
        && (submission.fromNanos() > acknowledged || arrival > applied)
        && arrival < released;
  }

  boolean mustDiscard(Submission submission) {
    return mayDiscard(submission)
        && submission.fromNanos() > acknowledged
        && submission.toNanos() < discarded.orElseThrow();
  }

  boolean mayDiscard(Submission submission) {
    return discarded.isPresent()
        && covers(submission)
        && submission.toNanos() > requested
        && submission.fromNanos() < released;
  }

  private boolean covers(Submission submission) {
    String account = submission.message().sender();
    return account.equals(sender) || account.endsWith("@" + sender);
  }
}
