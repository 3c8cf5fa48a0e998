/**
 * {@code benchmark --features}: the latency of each feature through each interface. Start at {@link
 * dev.staffetta.load.features.FeatureBenchmark}.
 */
package dev.staffetta.load.features;
