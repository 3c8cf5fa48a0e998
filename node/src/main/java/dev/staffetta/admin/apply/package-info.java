/**
 * {@code staffetta apply}: makes the cluster match a file of declared domains, accounts and
 * aliases.
 *
 * <p>{@link dev.staffetta.admin.apply.DeclarationParser} reads the file, {@link
 * dev.staffetta.admin.apply.CurrentState} reads the domains that it names, {@link
 * dev.staffetta.admin.apply.Planner} validates one against the other and lists the steps, and
 * {@link dev.staffetta.admin.apply.PlanRunner} runs the steps that change something.
 */
package dev.staffetta.admin.apply;
