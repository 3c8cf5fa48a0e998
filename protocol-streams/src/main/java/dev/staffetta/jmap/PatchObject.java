package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Applies changes to an object that are given as paths into it (RFC 8620 5.3, PatchObject). */
public final class PatchObject {
  private PatchObject() {}

  /**
   * The object as it is after the changes; the one given stays as it is. A property set to {@code
   * null} is there as {@code null}, for the type to take its default; below the first level it is
   * gone.
   *
   * @throws InvalidPatchException when a path leads nowhere, or into what another one sets
   */
  public static ObjectNode apply(ObjectNode object, ObjectNode patch) {
    List<String> paths = new ArrayList<>();
    patch.fieldNames().forEachRemaining(paths::add);
    for (String path : paths) {
      for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
        if (patch.has(path.substring(0, slash))) {
          throw new InvalidPatchException(path + " is below another path of the patch");
        }
      }
    }
    ObjectNode patched = object.deepCopy();
    for (Map.Entry<String, JsonNode> change : patch.properties()) {
      set(patched, change.getKey(), change.getValue());
    }
    return patched;
  }

  /**
   * A patch without properties that are so already: clients may send whole objects back, though
   * some of what they have is not theirs to set (RFC 8620 5.3).
   */
  public static ObjectNode withoutUnchanged(ObjectNode object, ObjectNode patch) {
    List<String> same =
        patch.properties().stream()
            .map(Map.Entry::getKey)
            .filter(name -> object.has(name) && JmapJson.isSame(patch.get(name), object.get(name)))
            .toList();
    return patch.deepCopy().remove(same);
  }

  private static void set(ObjectNode object, String path, JsonNode value) {
    String[] steps = path.split("/", -1);
    ObjectNode parent = object;
    for (int i = 0; i < steps.length - 1; i++) {
      if (!(parent.get(unescaped(steps[i])) instanceof ObjectNode below)) {
        throw new InvalidPatchException("the parent of " + path + " does not exist");
      }
      parent = below;
    }
    String name = unescaped(steps[steps.length - 1]);
    if (value.isNull() && steps.length > 1) {
      parent.remove(name);
    } else {
      parent.set(name, value.isNull() ? NullNode.getInstance() : value);
    }
  }

  private static String unescaped(String step) {
    return step.replace("~1", "/").replace("~0", "~");
  }

  /** A patch that cannot be applied: {@code invalidPatch} for its object. */
  public static final class InvalidPatchException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private InvalidPatchException(String why) {
      super(why, null, false, false);
    }

    /** As the object's error. */
    public SetError error() {
      return new SetError("invalidPatch", getMessage());
    }
  }
}
