package dev.staffetta.jmap.sieve;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.SetError;
import dev.staffetta.jmap.blob.SieveScriptBlob;
import dev.staffetta.model.SieveScript;
import dev.staffetta.model.SieveScripts;
import dev.staffetta.sieve.CompiledSieveScript;
import dev.staffetta.sieve.InvalidScriptException;
import java.util.List;
import java.util.Optional;

/** Sieve scripts as JMAP clients see them (RFC 9661 2.1). */
final class SieveScriptObjects {
  static final List<String> PROPERTIES = List.of("id", "name", "blobId", "isActive");

  private SieveScriptObjects() {}

  static ObjectNode json(SieveScript script) {
    return JmapJson.object()
        .put("id", script.id())
        .put("name", script.name())
        .put("blobId", SieveScriptBlob.idOf(script.text()))
        .put("isActive", script.isActive());
  }

  static String state(SieveScripts scripts) {
    return Long.toString(scripts.version());
  }

  static Optional<SieveScript> find(SieveScripts scripts, String id) {
    return scripts.all().stream().filter(script -> script.id().equals(id)).findFirst();
  }

  /** Compiles a script and returns the error, if any. */
  static Optional<SetError> validate(String text) {
    try {
      CompiledSieveScript.compile(text);
      return Optional.empty();
    } catch (InvalidScriptException e) {
      return Optional.of(new SetError("invalidSieve", e.messageWithPosition()));
    }
  }
}
