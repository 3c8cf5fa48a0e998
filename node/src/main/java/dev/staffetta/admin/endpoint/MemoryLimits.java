package dev.staffetta.admin.endpoint;

/**
 * What an {@link Operation} may take of a node's memory.
 *
 * @param maxBodyBytes the limit of a body that is read whole. For JSON and text, {@code
 *     admin.max-request-size} applies if it is higher.
 * @param advice follows the limit in the error; may be empty
 * @param expansion the heap for each byte of the body, while it is parsed and worked on
 * @param workingBytes reserved before the handler runs, for what it loads and for its response; 0
 *     for an operation that must answer even when the memory budget is used up
 */
public record MemoryLimits(long maxBodyBytes, String advice, int expansion, long workingBytes) {
  /** Three bytes of JSON can become an object of a tree. */
  static final MemoryLimits DEFAULT = new MemoryLimits(0, "", 32, 1 << 20);
}
