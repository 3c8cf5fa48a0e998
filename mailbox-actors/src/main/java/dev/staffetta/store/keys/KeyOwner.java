package dev.staffetta.store.keys;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Describes who owns the keys of a {@link KeyFamily}, and where in a key the owner's name is. The
 * name ends at a zero byte, or at the end of the key.
 *
 * @param offset where the name, or the text that precedes it, begins
 * @param followsText whether a zero-terminated text precedes the name
 */
public record KeyOwner(Kind kind, int offset, boolean followsText) {
  /** What the owner's name identifies. */
  public enum Kind {
    NONE,
    /** A persistence id. */
    ENTITY,
    /** An account's key. */
    ACCOUNT,
    ADDRESS,
    DOMAIN,
    /** A domain, or an address in it; a counter, tagged {@code #}, has no owner. */
    LISTED_DOMAIN
  }

  static final KeyOwner NONE = new KeyOwner(Kind.NONE, 1, false);
  static final KeyOwner ENTITY = new KeyOwner(Kind.ENTITY, 1, false);
  static final KeyOwner ACCOUNT = new KeyOwner(Kind.ACCOUNT, 1, false);
  static final KeyOwner ADDRESS = new KeyOwner(Kind.ADDRESS, 1, false);
  static final KeyOwner DOMAIN = new KeyOwner(Kind.DOMAIN, 1, false);
  static final KeyOwner LISTED_DOMAIN = new KeyOwner(Kind.LISTED_DOMAIN, 2, false);

  /** The name of a key's owner; empty if the key has none. */
  public Optional<String> nameIn(byte[] key) {
    int start = start(key);
    if (kind == Kind.NONE || start >= key.length) {
      return Optional.empty();
    }
    String name = new String(key, start, end(key) - start, StandardCharsets.UTF_8);
    return Optional.of(
        kind == Kind.LISTED_DOMAIN ? name.substring(name.lastIndexOf('@') + 1) : name);
  }

  /** Whether the name follows the prefix, so that an owner's keys are one range. */
  public boolean beginsKey() {
    return offset == 1 && !followsText;
  }

  /** The part of a key before its owner's name; empty if the key ends before that. */
  public Optional<byte[]> beforeName(byte[] key) {
    int start = start(key);
    return start < key.length ? Optional.of(Arrays.copyOf(key, start)) : Optional.empty();
  }

  KeyOwner after(int bytes) {
    return new KeyOwner(kind, offset + bytes, false);
  }

  KeyOwner afterText() {
    return new KeyOwner(kind, offset, true);
  }

  /** The offset after the owner's name; at least the key's length if the name is not terminated. */
  int end(byte[] key) {
    return endOfText(key, start(key));
  }

  private int start(byte[] key) {
    if (kind == Kind.LISTED_DOMAIN && key.length > 1 && key[1] == '#') {
      return key.length;
    }
    return followsText ? endOfText(key, offset) + 1 : offset;
  }

  private static int endOfText(byte[] key, int start) {
    int end = start;
    while (end < key.length && key[end] != 0) {
      end++;
    }
    return end;
  }
}
