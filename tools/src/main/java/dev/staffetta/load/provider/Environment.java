package dev.staffetta.load.provider;

import dev.staffetta.load.SinkDestinations;
import java.nio.file.Path;

/**
 * What is the same for all sides.
 *
 * @param dnsServer {@code 127.0.0.1:port}
 * @param key an RSA key in PEM, for the certificate and for signing with DKIM
 */
record Environment(
    Population population,
    ProviderMail mail,
    String dnsServer,
    SinkDestinations destinations,
    Path certificate,
    Path key) {}
