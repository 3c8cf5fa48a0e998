package dev.staffetta.sharding;

import dev.staffetta.mailbox.MailboxCommand;
import dev.staffetta.mime.MessageParser;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.store.content.SmallContent;
import dev.staffetta.system.ActorSystemPair;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.apache.pekko.util.ByteString;

/**
 * Prints the size and the serialization CPU time, in microseconds, of the most frequent messages
 * between nodes.
 */
public final class MessageBenchmark {
  private static final int ROUNDS = 6;
  private static final long ROUND_NANOS = 500_000_000L;
  private static final int CONTENT_BYTES = 4_000;

  private static final ThreadMXBean THREAD = ManagementFactory.getThreadMXBean();

  private MessageBenchmark() {}

  /** Only the last round counts; earlier ones warm up the JIT. */
  public static void main(String[] args) throws Exception {
    try (ActorSystemPair systems = new ActorSystemPair()) {
      Serialization serialization = SerializationExtension.get(systems.here());
      ActorRef<Object> actor = TestProbe.create(systems.here()).getRef();
      Map<String, Object> messages = messages(actor);
      Map<String, Double> micros = new LinkedHashMap<>();
      for (int round = 0; round < ROUNDS; round++) {
        for (Map.Entry<String, Object> message : messages.entrySet()) {
          micros.put(message.getKey(), micros(serialization, message.getValue()));
        }
      }
      micros.forEach(
          (name, cost) ->
              System.out.printf(
                  "%-20s %6.2f us %6d bytes%n",
                  name, cost, serialization.serialize(messages.get(name)).get().length));
    }
  }

  private static double micros(Serialization serialization, Object message) {
    Serializer serializer = serialization.findSerializerFor(message);
    long start = THREAD.getCurrentThreadCpuTime();
    long count = 0;
    while (THREAD.getCurrentThreadCpuTime() - start < ROUND_NANOS) {
      for (int i = 0; i < 100; i++) {
        byte[] bytes = serialization.serialize(message).get();
        String manifest = Serializers.manifestFor(serializer, message);
        Object read = serialization.deserialize(bytes, serializer.identifier(), manifest).get();
        if (read.getClass() != message.getClass()) {
          throw new AssertionError(read);
        }
        count++;
      }
    }
    return (THREAD.getCurrentThreadCpuTime() - start) / 1000.0 / count;
  }

  @SuppressWarnings({"unchecked", "rawtypes"})
  private static Map<String, Object> messages(ActorRef<Object> actor) throws Exception {
    MessageSamples samples = new MessageSamples(1, actor);
    Map<String, Object> messages = new LinkedHashMap<>();
    messages.put("append", append((ActorRef) actor));
    messages.put("appended", EntityReply.done(new Mailboxes.Appended(1_700_000_000, 4711, 12_345)));
    messages.put(
        "resolve", samples.of(Class.forName("dev.staffetta.domain.entity.DomainCommand$Resolve")));
    messages.put(
        "resolved",
        EntityReply.done(samples.of(Class.forName("dev.staffetta.domain.entity.ResolveReply"))));
    messages.put(
        "told",
        samples.of(Class.forName("dev.staffetta.mailbox.MailboxNotification$EventOccurred")));
    messages.put(
        "view",
        samples.of(Class.forName("dev.staffetta.mailbox.MailboxViewChunkedReply$ViewChunk")));
    return messages;
  }

  private static MailboxCommand.Append append(ActorRef<EntityReply<Mailboxes.Appended>> actor) {
    String text = "Subject: x\r\n\r\n" + "x".repeat(70).concat("\r\n").repeat(CONTENT_BYTES / 72);
    ByteString bytes = ByteString.fromArray(text.getBytes(StandardCharsets.UTF_8));
    MessageParser parser = new MessageParser();
    parser.offer(bytes);
    ContentId id = ContentId.random();
    return new MailboxCommand.Append(
        id,
        bytes.size(),
        Optional.of(new SmallContent(id, parser.finish(), bytes)),
        Optional.empty(),
        Set.of(),
        Instant.ofEpochSecond(1_700_000_000),
        0,
        actor);
  }
}
