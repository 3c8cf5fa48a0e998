package dev.staffetta.acme;

import dev.staffetta.certificate.DomainCertificateStore;
import dev.staffetta.ports.DirectoryListing;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * What ACME needs to know of the hosted domains.
 *
 * @param servedNames those of a domain's host names that lead to this cluster, by DNS
 * @param isUpgraded whether all nodes can read {@code certificates}
 */
public record HostedDomains(
    DirectoryListing listing,
    DomainCertificateStore certificates,
    Function<String, CompletionStage<List<String>>> servedNames,
    BooleanSupplier isUpgraded) {}
