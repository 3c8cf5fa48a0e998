package dev.staffetta.journal;

import com.google.protobuf.UnsafeByteOperations;
import dev.staffetta.journal.proto.Payload;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;

/**
 * Converts objects to bytes and back with Pekko's serializers, recording what is needed to find the
 * same serializer again.
 */
final class PayloadCodec {
  private final Serialization serialization;

  PayloadCodec(ActorSystem system) {
    this.serialization = SerializationExtension.get(system);
  }

  /** Serializes an object; the serializer's exceptions propagate. */
  Payload write(Object object) {
    Serializer serializer = serialization.findSerializerFor(object);
    return Payload.newBuilder()
        .setSerializer(serializer.identifier())
        .setManifest(Serializers.manifestFor(serializer, object))
        .setData(UnsafeByteOperations.unsafeWrap(serialization.serialize(object).get()))
        .build();
  }

  /** Deserializes an object; the serializer's exceptions propagate. */
  Object read(Payload payload) {
    return serialization
        .deserialize(
            payload.getData().toByteArray(), payload.getSerializer(), payload.getManifest())
        .get();
  }
}
