package dev.staffetta.jmap.sieve;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.config.JmapSettings;
import dev.staffetta.jmap.Capability;
import dev.staffetta.jmap.Json;
import dev.staffetta.ports.SieveScripts;
import dev.staffetta.sieve.Script;
import dev.staffetta.sieve.SieveLimits;

/** The Sieve capability (RFC 9661 1.2.1). */
public enum SieveCapability implements Capability {
  SIEVE;

  /** Octets of UTF-8 in a character. */
  private static final int LONGEST_CHARACTER = 4;

  @Override
  public String uri() {
    return "urn:ietf:params:jmap:sieve";
  }

  @Override
  public ObjectNode ofServer(JmapSettings settings) {
    return Json.object().put("implementation", "Staffetta");
  }

  @Override
  public ObjectNode ofAccount(JmapSettings settings) {
    ObjectNode json =
        Json.object()
            .put("maxSizeScriptName", SieveScripts.LONGEST_NAME * LONGEST_CHARACTER)
            .put("maxSizeScript", SieveScripts.MOST_OCTETS)
            .put("maxNumberScripts", SieveScripts.MOST_SCRIPTS)
            .put("maxNumberRedirects", SieveLimits.REDIRECTS)
            .putNull("notificationMethods")
            .putNull("externalLists");
    json.set("sieveExtensions", Json.strings(Script.EXTENSIONS));
    return json;
  }
}
