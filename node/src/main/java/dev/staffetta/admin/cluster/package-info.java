/** The admin routes of the cluster: status, health, nodes, splits, load and backups. */
package dev.staffetta.admin.cluster;
