/**
 * Deliberate bugs that the nemesis must detect. A source file is patched and compiled, and an agent
 * swaps its classes in at load time, so the product needs no unsafe switches.
 */
package dev.staffetta.nemesis.mutant;
