package dev.staffetta.mails;

import dev.staffetta.ports.AccountId;
import dev.staffetta.sharding.EntityMessage;

/** Announces that one of an account's notes has changed. */
record NoteChanged(AccountId account) implements EntityMessage {}
