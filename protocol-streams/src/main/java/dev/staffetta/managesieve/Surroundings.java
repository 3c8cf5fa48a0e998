package dev.staffetta.managesieve;

import dev.staffetta.ports.Accounts;
import dev.staffetta.ports.Scripts;
import dev.staffetta.wire.Backchannel;

/** The dependencies with which a {@link Effect} is executed. */
record Surroundings(Accounts accounts, Scripts scripts, Backchannel<?> session) {}
