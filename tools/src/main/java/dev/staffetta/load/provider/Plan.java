package dev.staffetta.load.provider;

import java.time.Duration;
import java.util.Optional;

/**
 * How each side is measured.
 *
 * @param fixedRate requests per second in every step; empty to search
 */
record Plan(Duration warmUp, int steps, Duration stepDuration, Optional<Double> fixedRate) {}
