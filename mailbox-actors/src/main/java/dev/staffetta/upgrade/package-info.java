/**
 * Finalization of an upgrade, which ends the time in which nodes can roll back. Start at {@link
 * dev.staffetta.upgrade.FinalizationPolicy}; {@link dev.staffetta.upgrade.UpgradeFinalizer} runs
 * it.
 */
package dev.staffetta.upgrade;
