package dev.staffetta.nemesis.relay;

/**
 * The outcome of submitting a message.
 *
 * @param isAccepted whether it eventually got a 250
 * @param openEnds attempts whose end of DATA got no 250; each may have queued a copy
 * @param fromNanos when the first attempt began
 * @param toNanos when the last attempt ended
 */
record Submission(
    RelayTestMessage message, boolean isAccepted, int openEnds, long fromNanos, long toNanos) {}
