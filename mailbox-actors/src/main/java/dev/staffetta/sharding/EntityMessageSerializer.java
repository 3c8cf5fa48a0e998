package dev.staffetta.sharding;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.google.common.base.Suppliers;
import dev.staffetta.model.Refusal;
import java.io.IOException;
import java.io.NotSerializableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Supplier;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProvider;

/**
 * Serializes messages between nodes. Each {@link EntityMessage} is a record, from which Pekko's
 * Jackson derives its CBOR encoding. Pekko's own serializer would do, but it sends class names and
 * decompresses input without a size limit.
 *
 * <p>The peer may run the previous or the next release. An unknown field is ignored, and a field
 * that the peer does not know is empty here: absent, 0, or no elements. A request of an unknown
 * type, or containing an unknown value, gets a temporary refusal; an unreadable reply is treated as
 * one.
 */
public final class EntityMessageSerializer extends SerializerWithStringManifest {
  private static final String NAME = "staffetta-messages";
  private static final int IDENTIFIER = 9050;

  /** Besides numbers, truths and optional values: what a later release may add as a component. */
  static final List<Class<?>> MAY_BE_EMPTY =
      List.of(String.class, List.class, Set.class, SortedSet.class, Map.class, SortedMap.class);

  /** The field of a question that names who is answered: {@link EntityRequest#replyTo}. */
  private static final String ASKER = "replyTo";

  private final ExtendedActorSystem system;

  /**
   * Made for the first message and not before: Pekko gives all serializers together 20 seconds to
   * be there, however busy the machine is.
   */
  private final Supplier<MessageCodecs> forms;

  /** How each kind is written. */
  private record MessageCodecs(MessageTypeRegistry kinds, ObjectMapper mapper) {
    static MessageCodecs of(ExtendedActorSystem system) {
      MessageTypeRegistry kinds = listed(system);
      ObjectMapper mapper =
          JacksonObjectMapperProvider.get(system)
              .create(NAME, Optional.of(new CBORFactory()))
              .setDefaultTyping(new MessageTypeResolver(kinds));
      for (Class<?> type : MAY_BE_EMPTY) {
        mapper.configOverride(type).setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY));
      }
      return new MessageCodecs(kinds, mapper);
    }

    long maxBytes() {
      return mapper.getFactory().streamReadConstraints().getMaxDocumentLength();
    }
  }

  /** Made by Pekko. */
  public EntityMessageSerializer(ExtendedActorSystem system) {
    this.system = system;
    this.forms = Suppliers.memoize(() -> MessageCodecs.of(system));
  }

  private static MessageTypeRegistry listed(ExtendedActorSystem system) {
    ClassLoader classes = system.dynamicAccess().classLoader();
    List<Class<?>> listed = new ArrayList<>();
    for (String name : system.settings().config().getStringList("dev.staffetta.messages")) {
      try {
        listed.add(Class.forName(name, false, classes));
      } catch (ClassNotFoundException e) {
        throw new IllegalArgumentException("dev.staffetta.messages lists no Staffetta class", e);
      }
    }
    return new MessageTypeRegistry(listed);
  }

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object message) {
    return forms.get().kinds().name(message.getClass());
  }

  @Override
  public byte[] toBinary(Object message) {
    try {
      return forms.get().mapper().writeValueAsBytes(message);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "a " + manifest(message) + " cannot be written for another node", e);
    }
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    long most = forms.get().maxBytes();
    if (bytes.length > most) {
      throw new UnreadableMessageException(
          "a " + manifest + " of " + bytes.length + " bytes came; " + most + " are allowed");
    }
    Optional<Class<?>> type = forms.get().kinds().find(manifest);
    if (type.isEmpty()) {
      refuse(bytes);
      throw new UnreadableMessageException("this version knows no '" + manifest + "'");
    }
    try {
      return forms.get().mapper().readValue(bytes, type.get());
    } catch (IOException | RuntimeException e) {
      if (EntityReply.class.isAssignableFrom(type.get())) {
        return EntityReply.unavailable();
      }
      refuse(bytes);
      throw new UnreadableMessageException(
          "a " + manifest + " is not understood: " + e.getMessage());
    }
  }

  /** Tells who asked, if anybody did, that there is no answer as long as the versions differ. */
  private void refuse(byte[] bytes) {
    try {
      JsonNode asker = forms.get().mapper().readTree(bytes).path(ASKER);
      if (asker.isTextual()) {
        ActorRefResolver.get(Adapter.toTyped(system))
            .resolveActorRef(asker.textValue())
            .tell(
                new EntityReply.Refused<>(
                    Refusal.Code.UNAVAILABLE,
                    "a node of another version does not know this yet, try again later"));
      }
    } catch (IOException | RuntimeException e) {
      // Not even that can be read: what is thrown for the message says enough.
    }
  }

  /** Pekko logs it and goes on with the next message; where in the code it arose tells nothing. */
  private static final class UnreadableMessageException extends NotSerializableException {
    private static final long serialVersionUID = 1;

    UnreadableMessageException(String why) {
      super(why);
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
      return this;
    }
  }
}
