package dev.staffetta.sharding;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdScalarSerializer;
import java.io.IOException;
import java.util.function.Function;

/**
 * Codecs for values that use their own binary encoding inside the messages that Jackson writes:
 * stored values already have an encoding that is compact and stays readable forever.
 */
public abstract class ValueCodecs extends SimpleModule {
  private static final long serialVersionUID = 1;

  protected ValueCodecs() {}

  /**
   * Registers the encoder and decoder of a type. For an interface, they apply to all its
   * implementations.
   */
  protected final <T> void registerCodec(
      Class<T> type, Function<T, byte[]> encoder, Function<byte[], T> decoder) {
    addSerializer(type, new Writer<>(type, encoder));
    addDeserializer(type, new Reader<>(type, decoder));
  }

  private static final class Writer<T> extends StdScalarSerializer<T> {
    private static final long serialVersionUID = 1;
    private final transient Function<T, byte[]> encoder;

    Writer(Class<T> type, Function<T, byte[]> encoder) {
      super(type);
      this.encoder = encoder;
    }

    @Override
    public void serialize(T value, JsonGenerator to, SerializerProvider provider)
        throws IOException {
      to.writeBinary(encoder.apply(value));
    }
  }

  private static final class Reader<T> extends StdScalarDeserializer<T> {
    private static final long serialVersionUID = 1;
    private final transient Function<byte[], T> decoder;

    Reader(Class<T> type, Function<byte[], T> decoder) {
      super(type);
      this.decoder = decoder;
    }

    @Override
    public T deserialize(JsonParser from, DeserializationContext context) throws IOException {
      return decoder.apply(from.getBinaryValue());
    }
  }
}
