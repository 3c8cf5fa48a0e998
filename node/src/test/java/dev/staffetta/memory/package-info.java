/**
 * Sends the largest allowed requests to a node with a small heap. Start at {@link
 * dev.staffetta.memory.SmallHeapNode}.
 */
package dev.staffetta.memory;
