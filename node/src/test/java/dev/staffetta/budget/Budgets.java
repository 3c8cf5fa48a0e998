package dev.staffetta.budget;

/** The budgets of one topic, as default test methods. Each test uses an account of its own. */
interface Budgets {
  /** The cluster that all topics share. */
  BudgetCluster cluster();
}
