package dev.staffetta.domain.alias;

import dev.staffetta.model.MailAddress;
import dev.staffetta.store.keys.KeyFamily;
import java.nio.charset.StandardCharsets;

/**
 * A key of the {@link AliasIndex}, with an empty value. It is in the partition of its name.
 *
 * <pre>
 * 62  name 0  "bound" or "loose" 0  domain 0  target's local part 0  target's domain
 * </pre>
 *
 * @param name the address of the account that the target is or may become, in lower case
 * @param isBound whether an account or alias had that name when the reference was made
 * @param domain has an alias or a forward with the target, or a list that names it as a sender
 * @param target as the domain stores it
 */
public record AliasIndexKey(String name, boolean isBound, String domain, MailAddress target) {

  public static byte[] prefix(String name) {
    return join(name, "");
  }

  static byte[] boundPrefix(String name) {
    return join(name, "bound", "");
  }

  public static AliasIndexKey parse(byte[] key) {
    String[] parts = new String(key, 1, key.length - 1, StandardCharsets.UTF_8).split("\0", -1);
    return new AliasIndexKey(
        parts[0], parts[1].equals("bound"), parts[2], new MailAddress(parts[3], parts[4]));
  }

  public byte[] bytes() {
    return join(name, isBound ? "bound" : "loose", domain, target.localPart(), target.domain());
  }

  /** A key of this family, with a zero byte between its parts. */
  static byte[] join(String... parts) {
    return KeyFamily.ALIAS_INDEX.key().utf8(String.join("\0", parts)).build();
  }
}
