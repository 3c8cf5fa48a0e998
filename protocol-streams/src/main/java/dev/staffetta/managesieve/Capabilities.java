package dev.staffetta.managesieve;

import dev.staffetta.sieve.Script;
import dev.staffetta.sieve.SieveLimits;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.pekko.util.ByteString;

/** The capabilities that the server advertises (RFC 5804 1.7): exactly those that work. */
final class Capabilities {
  private Capabilities() {}

  /** Says them as the session stands, and {@code OK}. */
  static void say(Turn turn, String text) {
    StringBuilder lines = new StringBuilder();
    of(turn)
        .forEach(
            (name, value) ->
                lines
                    .append(Reply.string(name))
                    .append(value.isEmpty() ? "" : " " + value)
                    .append("\r\n"));
    turn.say(ByteString.fromString(lines.toString()).concat(Reply.ok(text)));
  }

  /** Values as they are written; an empty one: there is none. */
  private static Map<String, String> of(Turn turn) {
    SessionState state = turn.state();
    Map<String, String> capabilities = new LinkedHashMap<>();
    capabilities.put("IMPLEMENTATION", Reply.string("Staffetta"));
    capabilities.put("SASL", Reply.string(state.maySendPassword() ? "PLAIN" : ""));
    capabilities.put("SIEVE", Reply.string(String.join(" ", Script.EXTENSIONS)));
    if (state.canStartTls()) {
      capabilities.put("STARTTLS", "");
    }
    capabilities.put("MAXREDIRECTS", Reply.string(Integer.toString(SieveLimits.REDIRECTS)));
    state
        .login()
        .ifPresent(login -> capabilities.put("OWNER", Reply.string(login.account().address())));
    if (turn.settings().offersUnauthenticate()) {
      capabilities.put("UNAUTHENTICATE", "");
    }
    capabilities.put("VERSION", Reply.string("1.0"));
    return capabilities;
  }
}
