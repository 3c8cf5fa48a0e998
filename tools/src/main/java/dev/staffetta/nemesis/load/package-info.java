/**
 * Clients that put load on a cluster and record their operations and reads. They check only
 * replies, sequence numbers and timeouts themselves.
 */
package dev.staffetta.nemesis.load;
