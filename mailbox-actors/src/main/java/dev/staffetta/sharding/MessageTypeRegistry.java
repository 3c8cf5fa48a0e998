package dev.staffetta.sharding;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The types that nodes may send each other, each with its wire name. Only listed types are ever
 * deserialized from another node's bytes: a name is looked up in this list and never loads a class
 * by itself.
 *
 * <p>The name is that of the record and its enclosing type, as in {@code AccountCommand.GetTree}. A
 * record that is renamed in a later release keeps its wire name through {@link JsonTypeName}.
 */
final class MessageTypeRegistry {
  private final Map<String, Class<?>> byName = new HashMap<>();
  private final Map<Class<?>, String> byClass = new HashMap<>();

  /**
   * Creates a registry.
   *
   * @param roots message classes, and sealed interfaces that stand for all their permitted subtypes
   */
  MessageTypeRegistry(Collection<Class<?>> roots) {
    roots.forEach(this::add);
  }

  private void add(Class<?> type) {
    if (type.isSealed()) {
      List.of(type.getPermittedSubclasses()).forEach(this::add);
    } else if (!EntityMessage.LocalOnly.class.isAssignableFrom(type)) {
      String name = nameOf(type);
      Class<?> other = byName.put(name, type);
      if (other != null && other != type) {
        throw new IllegalArgumentException(
            type + " and " + other + " are both '" + name + "' between nodes");
      }
      byClass.put(type, name);
    }
  }

  static String nameOf(Class<?> type) {
    JsonTypeName annotation = type.getAnnotation(JsonTypeName.class);
    if (annotation != null) {
      return annotation.value();
    }
    Class<?> enclosing = type.getEnclosingClass();
    return enclosing == null
        ? type.getSimpleName()
        : nameOf(enclosing) + "." + type.getSimpleName();
  }

  /** The wire name of a type. */
  String name(Class<?> type) {
    String name = byClass.get(type);
    if (name == null) {
      throw new IllegalArgumentException(
          type + " is not listed in dev.staffetta.messages, as what goes between nodes must be");
    }
    return name;
  }

  /** The class for a wire name; empty if this version does not know it. */
  Optional<Class<?>> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /** All registered types, by wire name. */
  Map<String, Class<?>> all() {
    return Map.copyOf(byName);
  }
}
