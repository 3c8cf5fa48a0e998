package dev.staffetta.jmap.sieve;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.Json;
import dev.staffetta.jmap.SetError;
import dev.staffetta.ports.SieveScript;
import dev.staffetta.ports.SieveScripts;
import dev.staffetta.sieve.Script;
import dev.staffetta.sieve.ScriptError;
import java.util.List;
import java.util.Optional;

/** Sieve scripts as JMAP clients see them (RFC 9661 2.1). */
final class SieveObjects {
  static final List<String> PROPERTIES = List.of("id", "name", "blobId", "isActive");

  private SieveObjects() {}

  static ObjectNode json(SieveScript script) {
    return Json.object()
        .put("id", script.id())
        .put("name", script.name())
        .put("blobId", ScriptBlob.idOf(script.text()))
        .put("isActive", script.isActive());
  }

  static String state(SieveScripts scripts) {
    return Long.toString(scripts.version());
  }

  static Optional<SieveScript> find(SieveScripts scripts, String id) {
    return scripts.all().stream().filter(script -> script.id().equals(id)).findFirst();
  }

  /** What is wrong with a script; empty: it can be read. */
  static Optional<SetError> fault(String text) {
    try {
      Script.read(text);
      return Optional.empty();
    } catch (ScriptError e) {
      return Optional.of(new SetError("invalidSieve", e.inPlace()));
    }
  }
}
