/**
 * The node's memory budget. Work reserves from {@link dev.staffetta.memory.MemoryBudget} before it
 * allocates, and each {@link dev.staffetta.memory.BudgetedCache} uses what that leaves.
 */
package dev.staffetta.memory;
