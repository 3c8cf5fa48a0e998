package dev.staffetta.managesieve;

import dev.staffetta.ports.Accounts;
import dev.staffetta.ports.SieveScriptStore;
import dev.staffetta.wire.SessionBackchannel;

/** The dependencies with which a {@link ManageSieveEffect} is executed. */
record ManageSieveEnvironment(
    Accounts accounts, SieveScriptStore scripts, SessionBackchannel<?> session) {}
