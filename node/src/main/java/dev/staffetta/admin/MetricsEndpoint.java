package dev.staffetta.admin;

import java.util.function.Supplier;

/**
 * The token and the content of the {@code /metrics} endpoint.
 *
 * @param token of those who may read it, and nothing else
 * @param text in Prometheus' format; may block
 */
public record MetricsEndpoint(AdminToken token, Supplier<String> text) {}
