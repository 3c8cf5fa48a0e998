package dev.staffetta.jmap.push;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.CharMatcher;
import dev.staffetta.jmap.CoreCapability;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import dev.staffetta.jmap.PatchObject;
import dev.staffetta.jmap.SetArguments;
import dev.staffetta.jmap.SetError;
import dev.staffetta.jmap.SetResponse;
import dev.staffetta.model.ContentId;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * {@code PushSubscription/set} (RFC 8620 7.2.2). A newly subscribed URL is sent a verification
 * code, and nothing else until the client returns that code, so nobody can make this server send to
 * third parties.
 */
public final class PushSubscriptionSet implements JmapMethod {
  /** A client renews its subscription, or it was lost with the device (RFC 8620 7.2). */
  private static final Duration MAX_LIFETIME = Duration.ofDays(7);

  private static final int MAX_URL_LENGTH = 2000;
  private static final Set<String> CREATED =
      Set.of("deviceClientId", "url", "keys", "expires", "types", "verificationCode");
  private static final Set<String> CHANGED = Set.of("verificationCode", "expires", "types");

  /** What a client has of one. */
  private static final Set<String> KNOWN =
      Set.of("id", "deviceClientId", "url", "keys", "expires", "types", "verificationCode");

  @Override
  public String name() {
    return "PushSubscription/set";
  }

  @Override
  public JmapCapability capability() {
    return CoreCapability.CORE;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    SetArguments call =
        SetArguments.read(PushSubscriptionGet.withAccountId(arguments, context), context);
    return PushSubscriptions.withoutRevoked(context.account(), context.ports())
        .thenCompose(valid -> apply(call, context));
  }

  private static CompletionStage<JmapMethodResult> apply(
      SetArguments call, JmapCallContext context) {
    String credential = context.credential();
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    return PushSubscriptions.change(
            context.account(),
            context.ports().accountData(),
            call.create().isEmpty() ? Optional.empty() : Optional.of(now),
            all -> {
              all.removeExpired(now);
              // Made anew when somebody else was quicker.
              SetResponse response = new SetResponse(context);
              call.create()
                  .forEach((id, wanted) -> create(id, wanted, credential, all, now, response));
              call.update()
                  .forEach((id, patch) -> update(id, patch, credential, all, now, response));
              for (String id : call.destroy()) {
                if (PushSubscriptions.belongsTo(all.byId().path(id), credential)
                    && all.byId().remove(id) != null) {
                  response.destroyed(id);
                } else {
                  response.notDestroyed(id, SetError.notFound());
                }
              }
              return response;
            })
        .thenApply(
            response -> {
              ObjectNode json = response.json("", "");
              json.remove(List.of("accountId", "oldState", "newState"));
              return JmapMethodResult.of(json);
            });
  }

  private static void create(
      String creationId,
      ObjectNode wanted,
      String credential,
      PushSubscriptions all,
      Instant now,
      SetResponse response) {
    Optional<SetError> fault =
        all.byId().size() >= PushSubscriptions.MAX_SUBSCRIPTIONS
            ? Optional.of(
                new SetError(
                    "rateLimit", "at most " + PushSubscriptions.MAX_SUBSCRIPTIONS + " devices"))
            : unknown(wanted, CREATED).or(() -> fault(wanted)).or(() -> faultOfChange(wanted));
    if (fault.isPresent()) {
      response.notCreated(creationId, fault.get());
      return;
    }
    byte[] code = new byte[16];
    new SecureRandom().nextBytes(code);
    String id = "P" + ContentId.random();
    ObjectNode subscription =
        wanted
            .deepCopy()
            .put("id", id)
            .put(PushSubscriptions.CREDENTIAL, credential)
            .put("code", HexFormat.of().formatHex(code))
            .put("expires", expires(wanted, now).toString());
    subscription.putNull("verificationCode");
    ObjectNode told = JmapJson.object().put("id", id);
    told.put("expires", subscription.path("expires").asText());
    if (!subscription.has("types")) {
      subscription.putNull("types");
    }
    all.byId().set(id, subscription);
    Stream.of("keys", "types", "verificationCode")
        .filter(name -> !wanted.has(name))
        .forEach(told::putNull);
    response.created(creationId, told);
  }

  private static void update(
      String id,
      ObjectNode given,
      String credential,
      PushSubscriptions all,
      Instant now,
      SetResponse response) {
    Optional<ObjectNode> there =
        all.find(id, now).filter(found -> PushSubscriptions.belongsTo(found, credential));
    ObjectNode patch =
        PatchObject.withoutUnchanged(
            there.map(is -> is.deepCopy().retain(KNOWN)).orElseGet(JmapJson::object), given);
    Optional<SetError> fault =
        there.isEmpty()
            ? Optional.of(SetError.notFound())
            : unknown(patch, CHANGED).or(() -> faultOfChange(patch));
    if (fault.isEmpty()
        && patch.has("verificationCode")
        && !patch.get("verificationCode").equals(there.get().get("code"))) {
      fault =
          Optional.of(
              SetError.invalidProperties("wrong verification code", List.of("verificationCode")));
    }
    if (fault.isPresent()) {
      response.notUpdated(id, fault.get());
      return;
    }
    ObjectNode subscription = there.get();
    subscription.setAll(patch);
    if (patch.has("expires")) {
      String expires = expires(patch, now).toString();
      subscription.put("expires", expires);
      response.updated(id, JmapJson.object().put("expires", expires));
    } else {
      response.updated(id);
    }
  }

  private static Optional<SetError> unknown(ObjectNode object, Set<String> known) {
    List<String> others =
        object.properties().stream()
            .map(Map.Entry::getKey)
            .filter(k -> !known.contains(k))
            .toList();
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(SetError.invalidProperties("this property cannot be set", others));
  }

  private static Optional<SetError> fault(ObjectNode wanted) {
    if (wanted.path("deviceClientId").asText().isEmpty()) {
      return invalid("required property is missing", "deviceClientId");
    }
    if (!isHttps(wanted.path("url").asText())) {
      return invalid("the URL must begin with https:// and include a host", "url");
    }
    if (wanted.hasNonNull("verificationCode")) {
      return invalid(
          "cannot be set on creation: the server first sends the code to the URL",
          "verificationCode");
    }
    JsonNode keys = wanted.path("keys");
    if (!keys.isMissingNode() && !keys.isNull()) {
      try {
        if (!PushEncryption.areValidKeys(
            decodeBase64Url(keys.path("p256dh").asText()),
            decodeBase64Url(keys.path("auth").asText()))) {
          return invalid("p256dh must be a P-256 point and auth must be 16 octets", "keys");
        }
      } catch (IllegalArgumentException e) {
        return invalid("the keys must be in base64url", "keys");
      }
    }
    return Optional.empty();
  }

  /** As clients write them: URL-safe, with or without padding. */
  public static byte[] decodeBase64Url(String text) {
    return Base64.getUrlDecoder().decode(CharMatcher.is('=').trimTrailingFrom(text));
  }

  private static boolean isHttps(String url) {
    try {
      URI uri = new URI(url);
      return url.length() <= MAX_URL_LENGTH
          && "https".equalsIgnoreCase(uri.getScheme())
          && uri.getHost() != null
          && uri.getUserInfo() == null;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  private static Optional<SetError> faultOfChange(ObjectNode patch) {
    JsonNode types = patch.path("types");
    boolean isList =
        types.isArray()
            && StreamSupport.stream(types.spliterator(), false).allMatch(JsonNode::isTextual);
    if (!types.isMissingNode() && !types.isNull() && !isList) {
      return invalid("must be a list of types, or null for all", "types");
    }
    try {
      expires(patch, Instant.EPOCH);
      return Optional.empty();
    } catch (DateTimeParseException e) {
      return invalid("must be a time such as 2026-01-02T03:04:05Z", "expires");
    }
  }

  /** As the client wishes, but no longer than is good. */
  private static Instant expires(ObjectNode object, Instant now) {
    Instant latest = now.plus(MAX_LIFETIME);
    JsonNode wish = object.path("expires");
    if (!wish.isTextual()) {
      return latest;
    }
    Instant wished = Instant.parse(wish.textValue());
    return wished.isBefore(latest) ? wished : latest;
  }

  private static Optional<SetError> invalid(String why, String property) {
    return Optional.of(SetError.invalidProperties(why, List.of(property)));
  }
}
