/**
 * Starts this module on one node and exposes its ports. Depends on all sibling packages; none of
 * them depends on it.
 */
package dev.staffetta.system;
