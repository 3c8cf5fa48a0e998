package dev.staffetta.relay;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.EnvelopeOptions;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.relay.route.RouteName;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * A copy that an account of this cluster could not take when its message was delivered. It waits in
 * a relay queue, on a route of its own for each domain, and is retried like outbound mail.
 */
public enum LocalCopy {
  ARCHIVE("(archive)"),
  SENT("(sent)");

  /** Stored in place of a relay domain, which cannot have such a name. */
  private final String route;

  LocalCopy(String route) {
    this.route = route;
  }

  /** Stores the copies that have waited. */
  public interface Sink {
    /** Idempotent. Only a refusal with {@link Refusal.Code#NOPERM} ends the retries. */
    CompletionStage<Void> store(LocalCopy kind, OutboundEnvelope mail, SpooledMessage copy);
  }

  /** The envelope of a copy for a domain's archive account. */
  public static OutboundEnvelope forArchive(String domain, MailAddress account, Instant now) {
    return new OutboundEnvelope(
            domain, Optional.empty(), List.of(account), EnvelopeOptions.NONE, now)
        .viaRelayOf(ARCHIVE.route);
  }

  /** The envelope of a copy for a team's Sent folder. If it expires, the team gets the bounce. */
  public static OutboundEnvelope forSentFolder(AccountId team, Instant now) {
    // The envelope id carries the account's key, so that the copy follows a rename.
    EnvelopeOptions options =
        new EnvelopeOptions(
            false,
            false,
            false,
            Optional.empty(),
            Optional.of(team.key()),
            Optional.empty(),
            Map.of());
    return new OutboundEnvelope(
            team.domain(), Optional.empty(), List.of(team.mailAddress()), options, now)
        .viaRelayOf(SENT.route)
        .with(
            new Provenance(
                Set.of(),
                Optional.empty(),
                Optional.of(team.mailAddress()),
                ContentId.random(),
                1));
  }

  /** The account of an envelope that {@link #forSentFolder} has made. */
  public static AccountId teamOf(OutboundEnvelope mail) {
    return AccountId.ofKey(mail.options().envelopeId().orElseThrow());
  }

  /** Empty for a route to another server. */
  static Optional<LocalCopy> onRoute(String routeName) {
    Optional<String> via = RouteName.parse(routeName).relayDomain();
    return Arrays.stream(values()).filter(kind -> via.equals(Optional.of(kind.route))).findAny();
  }
}
