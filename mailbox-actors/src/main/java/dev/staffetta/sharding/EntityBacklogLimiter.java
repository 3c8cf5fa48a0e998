package dev.staffetta.sharding;

import dev.staffetta.model.Refusal;

/**
 * Limits the messages waiting at one point in an entity. A caller that sends faster than the entity
 * writes gets a temporary refusal and retries, so that one overloaded mailbox cannot use up
 * everyone's memory. Messages that nobody would resend are always admitted: the entity's messages
 * to itself, and those without a reply.
 *
 * <p>Owned by one entity actor and used only on its thread.
 */
public final class EntityBacklogLimiter {
  /** Pekko's own stash for an entity that writes holds a little more, and ends it when full. */
  private static final int MAX_MESSAGES = 9_000;

  private static final long MAX_BYTES = 16L * 1024 * 1024;

  private int messages;
  private long bytes;

  /** Lets a message in; false: it is full, and whoever sent the message was told. */
  public boolean tryAdmit(EntityMessage message) {
    int weight = message.weightInBytes();
    boolean isFull = messages >= MAX_MESSAGES || (messages > 0 && bytes + weight > MAX_BYTES);
    boolean isAsked =
        message instanceof EntityRequest<?> && !(message instanceof EntityMessage.LocalOnly);
    if (isFull && isAsked) {
      message.refuse(Refusal.Code.UNAVAILABLE, "too many pending writes, try again later");
      return false;
    }
    messages++;
    bytes += weight;
    return true;
  }

  /** One that was let in waits no more. */
  public void release(EntityMessage message) {
    messages--;
    bytes -= message.weightInBytes();
  }
}
