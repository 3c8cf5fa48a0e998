/**
 * Counts the round trips and fsyncs that commands wait for in a cluster. Start with {@link
 * dev.staffetta.budget.RoundTripBudgetTest}.
 */
package dev.staffetta.budget;
