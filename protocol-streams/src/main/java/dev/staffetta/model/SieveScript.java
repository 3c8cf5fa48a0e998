package dev.staffetta.model;

import java.nio.charset.StandardCharsets;

/**
 * A Sieve script that an account keeps.
 *
 * @param id stays when it gets another name or text (RFC 9661 2); no other script of the account
 *     ever has it
 * @param name shown to people; no other script of the account has it now
 * @param isActive whether it sorts the account's mail: at most one does
 */
public record SieveScript(String id, String name, String text, boolean isActive) {
  /** In octets, as ManageSieve counts (RFC 5804 2.5). */
  public int size() {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  SieveScript withText(String newText) {
    return new SieveScript(id, name, newText, isActive);
  }

  SieveScript withName(String newName) {
    return new SieveScript(id, newName, text, isActive);
  }

  SieveScript withActive(boolean active) {
    return new SieveScript(id, name, text, active);
  }
}
