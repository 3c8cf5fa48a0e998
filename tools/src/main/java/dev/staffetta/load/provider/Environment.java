package dev.staffetta.load.provider;

import dev.staffetta.load.SinkDestinations;
import dev.staffetta.load.network.SimulatedNetwork;
import java.nio.file.Path;

/**
 * What a side runs in. Each has its own destinations and network, which behave alike.
 *
 * @param dnsServer {@code 127.0.0.1:port}
 * @param key an RSA key in PEM, for the certificate and for signing with DKIM
 */
record Environment(
    Population population,
    ProviderMail mail,
    String dnsServer,
    SinkDestinations destinations,
    SimulatedNetwork network,
    Path certificate,
    Path key) {}
