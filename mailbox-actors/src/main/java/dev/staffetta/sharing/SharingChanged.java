package dev.staffetta.sharing;

import dev.staffetta.model.AccountId;
import dev.staffetta.sharding.EntityMessage;

/** Announces to all nodes that grants by or to an account, or its notifications, have changed. */
record SharingChanged(AccountId account) implements EntityMessage {}
