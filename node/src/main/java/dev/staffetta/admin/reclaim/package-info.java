/**
 * {@code staffetta store reclaim}: {@link dev.staffetta.admin.reclaim.ClusterReclaimer} takes all
 * nodes through the steps, and each does its part in a {@code NodeReclaimRun}.
 */
package dev.staffetta.admin.reclaim;
