package dev.staffetta.pop3;

import dev.staffetta.ports.Accounts;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.wire.SessionBackchannel;

/** The dependencies with which a {@link Pop3Effect} is executed. */
record Pop3Environment(
    Accounts accounts, Mailboxes mailboxes, ContentStore contents, SessionBackchannel<?> session) {}
