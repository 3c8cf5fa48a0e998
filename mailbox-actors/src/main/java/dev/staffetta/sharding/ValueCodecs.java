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

  /** Says how a type's values are written and read; of an interface, those of all its classes. */
  protected final <T> void registerCodec(
      Class<T> type, Function<T, byte[]> write, Function<byte[], T> read) {
    addSerializer(type, new Writer<>(type, write));
    addDeserializer(type, new Reader<>(type, read));
  }

  private static final class Writer<T> extends StdScalarSerializer<T> {
    private static final long serialVersionUID = 1;
    private final transient Function<T, byte[]> write;

    Writer(Class<T> type, Function<T, byte[]> write) {
      super(type);
      this.write = write;
    }

    @Override
    public void serialize(T value, JsonGenerator to, SerializerProvider provider)
        throws IOException {
      to.writeBinary(write.apply(value));
    }
  }

  private static final class Reader<T> extends StdScalarDeserializer<T> {
    private static final long serialVersionUID = 1;
    private final transient Function<byte[], T> read;

    Reader(Class<T> type, Function<byte[], T> read) {
      super(type);
      this.read = read;
    }

    @Override
    public T deserialize(JsonParser from, DeserializationContext context) throws IOException {
      return read.apply(from.getBinaryValue());
    }
  }
}
