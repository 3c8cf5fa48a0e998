package dev.staffetta.jmap.push;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.model.AccountId;
import dev.staffetta.ports.accountdata.AccountDataCodec;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.accountdata.AccountDataStore.Change;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;

/**
 * An account's stored push subscriptions, by id. Each holds the properties that the client set, the
 * verification {@code code} that it has to send back, and {@code isAsked}, which is set when that
 * code is pushed.
 *
 * <p>A subscription is tied to the credential that created it (RFC 8620 7.2), whose id it keeps.
 * The account deletes all subscriptions when its password changes. Those of a removed app password
 * or an ended browser session are destroyed by {@link #withoutRevoked}, before anything is pushed.
 */
public record PushSubscriptions(ObjectNode byId) {
  public static final AccountDataCodec<PushSubscriptions> CODEC =
      AccountDataCodec.of(
          AccountDataTypes.PUSH_SUBSCRIPTIONS,
          stored ->
              new PushSubscriptions(
                  stored
                      .map(bytes -> (ObjectNode) JmapJson.read(bytes.toArray()))
                      .orElseGet(JmapJson::object)),
          all ->
              all.byId.isEmpty()
                  ? Optional.empty()
                  : Optional.of(ByteString.fromArrayUnsafe(JmapJson.write(all.byId))));

  static final int MAX_SUBSCRIPTIONS = 20;

  /**
   * The property that holds the credential id. It is missing in subscriptions from release
   * 6960ab24, which belong to any credential.
   */
  static final String CREDENTIAL = "credential";

  /**
   * Destroys an account's subscriptions whose credential is no longer valid, and returns the
   * others.
   */
  public static CompletionStage<PushSubscriptions> withoutRevoked(
      AccountId account, JmapPorts ports) {
    // Read the credentials after the subscriptions, so that they cover every subscription that was
    // read.
    return ports
        .accountData()
        .read(account, CODEC)
        .thenCompose(
            all ->
                all.byId.findValue(CREDENTIAL) == null
                    ? CompletableFuture.completedStage(all)
                    : ports
                        .accounts()
                        .validCredentials(account)
                        .thenCompose(
                            valid -> all.destroyAllBut(valid, account, ports.accountData())));
  }

  private CompletionStage<PushSubscriptions> destroyAllBut(
      Set<String> valid, AccountId account, AccountDataStore accountData) {
    List<String> revoked =
        byId.properties().stream()
            .filter(
                each ->
                    valid.stream().noneMatch(credential -> belongsTo(each.getValue(), credential)))
            .map(Map.Entry::getKey)
            .toList();
    return revoked.isEmpty()
        ? CompletableFuture.completedStage(this)
        : change(account, accountData, Optional.empty(), stored -> stored.byId.remove(revoked))
            .thenApply(done -> new PushSubscriptions(byId.deepCopy().remove(revoked)));
  }

  /** Whether a client that logged in with this credential may see and change the subscription. */
  static boolean belongsTo(JsonNode subscription, String credential) {
    return !subscription.has(CREDENTIAL)
        || subscription.get(CREDENTIAL).asText().equals(credential);
  }

  /** Stores what a function changes in place. */
  public static <R> CompletionStage<R> change(
      AccountId account,
      AccountDataStore accountData,
      Optional<Instant> due,
      Function<PushSubscriptions, R> change) {
    return accountData.change(
        account, CODEC, all -> new Change<>(Optional.of(all), due, change.apply(all)));
  }

  /** Looks up a subscription; empty if it does not exist or has expired. */
  public Optional<ObjectNode> find(String id, Instant now) {
    return Optional.ofNullable((ObjectNode) byId.get(id)).filter(each -> isValid(each, now));
  }

  public void removeExpired(Instant now) {
    byId.properties().removeIf(each -> !isValid((ObjectNode) each.getValue(), now));
  }

  private static boolean isValid(ObjectNode subscription, Instant now) {
    return Instant.parse(subscription.path("expires").asText()).isAfter(now);
  }

  /** Whether the client has returned the verification code that was pushed to the URL. */
  public static boolean isVerified(ObjectNode subscription) {
    return subscription.path("verificationCode").equals(subscription.path("code"));
  }

  /** Whether a subscription covers a data type. */
  public static boolean wants(ObjectNode subscription, String type) {
    JsonNode types = subscription.path("types");
    if (!types.isArray()) {
      return true;
    }
    for (JsonNode each : types) {
      if (each.asText().equals(type)) {
        return true;
      }
    }
    return false;
  }

  /** All subscriptions by id. */
  public Map<String, JsonNode> all() {
    Map<String, JsonNode> all = new LinkedHashMap<>();
    byId.properties().forEach(each -> all.put(each.getKey(), each.getValue()));
    return all;
  }
}
