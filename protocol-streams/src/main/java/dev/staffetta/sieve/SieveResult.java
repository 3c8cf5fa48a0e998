package dev.staffetta.sieve;

import java.util.List;
import java.util.Optional;

/**
 * The result of running a script: what to do with the message.
 *
 * @param actions in the script's order; the implicit keep (RFC 5228 2.10.2) is among them. None:
 *     the mail is thrown away.
 * @param fault why the script could not be run to its end; the mail is then kept, and nothing else
 */
public record SieveResult(List<SieveAction> actions, Optional<String> fault) {
  public SieveResult {
    actions = List.copyOf(actions);
  }
}
