package dev.staffetta.admin;

import java.util.function.Supplier;

/**
 * The token and the content of the {@code /metrics} endpoint.
 *
 * @param token grants access to the metrics only
 * @param text renders the metrics in the Prometheus text format; may block
 */
public record MetricsEndpoint(AdminToken token, Supplier<String> text) {}
