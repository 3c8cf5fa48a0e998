/**
 * Background jobs. A {@link dev.staffetta.store.jobs.LeaderJob} works on the partitions that this
 * node leads, a {@link dev.staffetta.store.jobs.JobTimer} repeats it, and a {@link
 * dev.staffetta.store.jobs.DueQueue} gives it the work that is due.
 */
package dev.staffetta.store.jobs;
