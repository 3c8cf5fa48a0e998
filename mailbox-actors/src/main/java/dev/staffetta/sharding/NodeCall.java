package dev.staffetta.sharding;

/**
 * Declares requests that nodes send to each other. It is a constant; a {@link NodeService} serves
 * and sends the requests.
 *
 * @param actorName below {@code /system} on every node. Other releases depend on it.
 * @param type of the requests
 */
public record NodeCall<M>(String actorName, Class<M> type, Lookup lookup) {

  /** When a caller checks that a node runs the actor, which costs a round trip. */
  public enum Lookup {
    /**
     * Before the first request, and after either node has restarted or rejoined. A node without the
     * actor, such as one of the previous release, is sent no request.
     */
    ONCE,

    /** Before each request, so that a hung node is noticed long before a slow request times out. */
    ALWAYS,

    /** Never, which keeps requests in order. A node without the actor may let them time out. */
    NEVER
  }

  /** A call whose actor is looked up {@link Lookup#ONCE}. */
  public NodeCall(String actorName, Class<M> type) {
    this(actorName, type, Lookup.ONCE);
  }
}
