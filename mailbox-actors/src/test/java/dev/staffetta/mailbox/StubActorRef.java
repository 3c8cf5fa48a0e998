package dev.staffetta.mailbox;

import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;

/** A reply address for tests without actors. */
public final class StubActorRef {
  private StubActorRef() {}

  /** A reference that discards all messages. */
  public static <R> ActorRef<R> ref() {
    return TestInbox.<R>create().getRef();
  }
}
