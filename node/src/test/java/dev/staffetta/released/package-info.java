/**
 * Compatibility with earlier releases: their data opens, and scripts written for them keep working.
 * A release may add expectations here, but not change or remove any.
 */
package dev.staffetta.released;
