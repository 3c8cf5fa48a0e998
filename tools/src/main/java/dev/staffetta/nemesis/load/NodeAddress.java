package dev.staffetta.nemesis.load;

import dev.staffetta.process.ServerPorts;

/** A node's name and client ports. */
public record NodeAddress(String name, ServerPorts ports) {}
