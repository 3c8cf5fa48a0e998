package dev.staffetta.load.provider;

import dev.staffetta.load.network.Delays;
import java.time.Duration;
import java.util.Optional;

/**
 * How the sides are measured.
 *
 * @param searchSteps turns of each side that search for its highest rate; may be 0
 * @param rounds turns of each side at one rate for all
 * @param fixedRate requests per second in the rounds; empty for a rate that all sides sustain
 */
record Plan(
    Delays delays,
    Duration warmUp,
    int searchSteps,
    int rounds,
    Duration stepDuration,
    Optional<Double> fixedRate) {}
