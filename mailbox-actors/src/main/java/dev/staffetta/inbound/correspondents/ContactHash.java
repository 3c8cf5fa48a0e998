package dev.staffetta.inbound.correspondents;

import com.google.common.hash.Hashing;
import dev.staffetta.config.Unicode;
import java.nio.charset.StandardCharsets;

/**
 * Hashes an address or Message-ID, so that it can be recognized but not read. It must be infeasible
 * to find another text with the same hash, or an attacker could pass for a user's contact.
 */
final class ContactHash {
  private ContactHash() {}

  static long of(String text) {
    return Hashing.sha256().hashString(Unicode.toLowerCase(text), StandardCharsets.UTF_8).asLong();
  }

  /** The same for one of many texts that are somebody's: it tells {@link #owner whose}. */
  static long of(String owner, String text) {
    return ((long) owner(of(owner)) << Integer.SIZE) | (owner(of(text)) & 0xffff_ffffL);
  }

  /** What all marks of one owner have in common; those of others hardly ever have it. */
  static int owner(long mark) {
    return (int) (mark >>> Integer.SIZE);
  }
}
