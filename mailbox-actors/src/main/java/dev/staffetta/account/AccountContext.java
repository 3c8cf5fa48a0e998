package dev.staffetta.account;

import dev.staffetta.config.AccountSettings;
import java.time.Instant;

/**
 * The inputs to an account's decisions other than its state.
 *
 * @param lastChange sequence number of its last change; 0: it has none
 * @param epoch when the store was last rolled back, in seconds since 1970; 0: never
 */
record AccountContext(Instant now, AccountSettings settings, long lastChange, long epoch) {}
