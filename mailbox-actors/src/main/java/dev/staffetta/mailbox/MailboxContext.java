package dev.staffetta.mailbox;

import java.time.Instant;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The inputs to a mailbox's decisions and replies other than its state.
 *
 * @param newUidValidity the UIDVALIDITY last reported by the account, see {@link
 *     MailboxState#opened}; 0 if none yet
 * @param epoch when the store was last rolled back, in seconds since 1970; 0 if never
 * @param subscribers must not be modified
 * @param mailbox the mailbox's actor
 * @param now the save date of messages that are added
 * @param rows empty if the state has its rows itself
 */
record MailboxContext(
    MailboxLimits limits,
    long newUidValidity,
    long epoch,
    MailboxSubscribers subscribers,
    ActorRef<MailboxCommand> mailbox,
    Instant now,
    Optional<MailboxRows> rows) {}
