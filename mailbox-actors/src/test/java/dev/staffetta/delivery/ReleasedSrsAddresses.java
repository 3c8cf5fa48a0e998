package dev.staffetta.delivery;

import dev.staffetta.model.MailAddress;
import java.time.Instant;

/** The SRS addresses of release 0.2.0, whose local parts are valid in any domain. */
public final class ReleasedSrsAddresses {
  private ReleasedSrsAddresses() {}

  public static String localPart(String key, MailAddress sender) {
    String day = SrsRewriter.day(Instant.now());
    String hash = new SrsRewriter(key).hash(day, "", sender);
    return String.join("=", "SRS0", hash, day, sender.domain(), sender.localPart());
  }
}
