package dev.staffetta.budget;

import com.typesafe.config.ConfigFactory;
import dev.staffetta.sharding.EntityReply;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.remote.artery.RemoteInstrument;
import org.apache.pekko.remote.artery.SystemMessageDelivery;

/**
 * Counts the replies that the actors of this process send to other nodes. It sits in Pekko's
 * transport, so it sees every kind of request.
 */
public final class ReplyCounter extends RemoteInstrument {
  private static final String SETTING = "pekko.remote.artery.advanced.instruments.0";
  private static final LongAdder replies = new LongAdder();

  /** Applies to the actor systems that start from now on. */
  static void install() {
    System.setProperty(SETTING, ReplyCounter.class.getName());
    ConfigFactory.invalidateCaches();
  }

  static void uninstall() {
    System.clearProperty(SETTING);
    ConfigFactory.invalidateCaches();
  }

  static long replies() {
    return replies.sum();
  }

  /** Pekko reserves the identifiers below 8. */
  @Override
  public byte identifier() {
    return 20;
  }

  @Override
  public void remoteWriteMetadata(
      ActorRef recipient, Object message, ActorRef sender, ByteBuffer buffer) {
    // A search watches its caller, but does not wait for that.
    boolean isWatch = message instanceof SystemMessageDelivery.SystemMessageEnvelope;
    if (message instanceof EntityReply<?> || (isWaitingForReply(recipient) && !isWatch)) {
      replies.increment();
    }
  }

  private static boolean isWaitingForReply(ActorRef recipient) {
    return recipient != null && recipient.path().toStringWithoutAddress().startsWith("/temp/");
  }

  @Override
  public void remoteMessageSent(
      ActorRef recipient, Object message, ActorRef sender, int size, long time) {}

  @Override
  public void remoteReadMetadata(
      ActorRef recipient, Object message, ActorRef sender, ByteBuffer buffer) {}

  @Override
  public void remoteMessageReceived(
      ActorRef recipient, Object message, ActorRef sender, int size, long time) {}
}
