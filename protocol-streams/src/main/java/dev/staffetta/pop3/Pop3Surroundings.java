package dev.staffetta.pop3;

import dev.staffetta.ports.Accounts;
import dev.staffetta.ports.Contents;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.wire.Backchannel;

/** The dependencies with which a {@link Pop3Effect} is executed. */
record Pop3Surroundings(
    Accounts accounts, Mailboxes mailboxes, Contents contents, Backchannel<?> session) {}
