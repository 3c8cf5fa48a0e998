package dev.staffetta.admin.endpoint;

import java.time.Instant;

/**
 * One period in which a domain is hosted, from being added to being removed. Access is granted to a
 * tenancy and not to a name, so it does not pass to the domain's next owner.
 *
 * @param id when the previous tenancy ended, in milliseconds, then a dash and a random part
 */
public record Tenancy(String domain, String id) {
  /** When the previous tenancy ended. Events before this time belong to an earlier tenant. */
  public Instant start() {
    return Instant.ofEpochMilli(Long.parseLong(id.substring(0, id.indexOf('-'))));
  }
}
