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

  private final transient MessageTypeRegistry registry;

  MessageTypeResolver(MessageTypeRegistry registry) {
    // Type ids are looked up in our own registry, so no validator of class names is needed.
    super(DefaultTyping.NON_FINAL, LaissezFaireSubTypeValidator.instance);
    this.registry = registry;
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
    return new FieldTypeIds(raw.isSealed() ? new MessageTypeRegistry(List.of(raw)) : registry);
  }

  /** Maps the types that one field may hold to their wire names. */
  private static final class FieldTypeIds extends TypeIdResolverBase {
    private final MessageTypeRegistry types;

    FieldTypeIds(MessageTypeRegistry types) {
      this.types = types;
    }

    @Override
    public String idFromValue(Object value) {
      return types.name(value.getClass());
    }

    @Override
    public String idFromValueAndType(Object value, Class<?> type) {
      return types.name(type);
    }

    /** Returns null for an unknown name, which Jackson then reports. */
    @Override
    public JavaType typeFromId(DatabindContext context, String name) {
      return types.find(name).map(context::constructType).orElse(null);
    }

    @Override
    public JsonTypeInfo.Id getMechanism() {
      return JsonTypeInfo.Id.CUSTOM;
    }
  }
}
