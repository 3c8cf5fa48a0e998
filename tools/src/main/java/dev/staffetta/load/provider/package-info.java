/**
 * {@code benchmark --provider}: how many accounts a core serves in a provider's busy hour. Start at
 * {@code ProviderBenchmark}; {@code BusyHour} is the workload, and {@code ProviderServer} a side.
 */
package dev.staffetta.load.provider;
