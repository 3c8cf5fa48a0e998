package dev.staffetta.sharding;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.DatabindContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper.DefaultTypeResolverBuilder;
import com.fasterxml.jackson.databind.ObjectMapper.DefaultTyping;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.PolymorphicTypeValidator;
import com.fasterxml.jackson.databind.jsontype.TypeIdResolver;
import com.fasterxml.jackson.databind.jsontype.impl.LaissezFaireSubTypeValidator;
import com.fasterxml.jackson.databind.jsontype.impl.TypeIdResolverBase;
import java.util.Collection;
import java.util.List;

/**
 * Makes Jackson write a type name before a value whose field does not determine its type. A field
 * of a sealed interface may hold its permitted subtypes; any other may hold the types that {@link
 * MessageTypeRegistry} lists.
 */
final class MessageTypeResolver extends DefaultTypeResolverBuilder {
  private static final long serialVersionUID = 1;

  private final transient MessageTypeRegistry listed;

  MessageTypeResolver(MessageTypeRegistry listed) {
    // The names are ours: there is nothing left for a validator of class names.
    super(DefaultTyping.NON_FINAL, LaissezFaireSubTypeValidator.instance);
    this.listed = listed;
    _idType = JsonTypeInfo.Id.CUSTOM;
    _includeAs = JsonTypeInfo.As.WRAPPER_ARRAY;
  }

  @Override
  public boolean useForType(JavaType type) {
    Class<?> raw = type.getRawClass();
    return raw == Object.class
        || (raw.isInterface() && raw.getPackageName().startsWith("dev.staffetta"));
  }

  @Override
  protected TypeIdResolver idResolver(
      MapperConfig<?> config,
      JavaType baseType,
      PolymorphicTypeValidator validator,
      Collection<NamedType> subtypes,
      boolean isForWriting,
      boolean isForReading) {
    Class<?> raw = baseType.getRawClass();
    return new FieldTypeIds(raw.isSealed() ? new MessageTypeRegistry(List.of(raw)) : listed);
  }

  /** The names of one field's values. */
  private static final class FieldTypeIds extends TypeIdResolverBase {
    private final MessageTypeRegistry kinds;

    FieldTypeIds(MessageTypeRegistry kinds) {
      this.kinds = kinds;
    }

    @Override
    public String idFromValue(Object value) {
      return kinds.name(value.getClass());
    }

    @Override
    public String idFromValueAndType(Object value, Class<?> type) {
      return kinds.name(type);
    }

    /** Of a name that this version does not know Jackson says so. */
    @Override
    public JavaType typeFromId(DatabindContext context, String name) {
      return kinds.find(name).map(context::constructType).orElse(null);
    }

    @Override
    public JsonTypeInfo.Id getMechanism() {
      return JsonTypeInfo.Id.CUSTOM;
    }
  }
}
