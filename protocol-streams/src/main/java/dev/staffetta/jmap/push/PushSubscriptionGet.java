package dev.staffetta.jmap.push;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.CoreCapability;
import dev.staffetta.jmap.GetArguments;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodException;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * {@code PushSubscription/get} (RFC 8620 7.2.1). Subscriptions belong to the caller, not to an
 * account.
 */
public final class PushSubscriptionGet implements JmapMethod {
  private static final List<String> PROPERTIES =
      List.of("id", "deviceClientId", "verificationCode", "expires", "types");

  /** Properties that are never returned, because they would let others push to the device. */
  private static final Set<String> SECRET_PROPERTIES = Set.of("url", "keys");

  @Override
  public String name() {
    return "PushSubscription/get";
  }

  @Override
  public JmapCapability capability() {
    return CoreCapability.CORE;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    if (arguments.optionalStrings("properties").orElse(List.of()).stream()
        .anyMatch(SECRET_PROPERTIES::contains)) {
      throw new JmapMethodException("forbidden", "url and keys cannot be read back");
    }
    GetArguments call =
        GetArguments.read(
            withAccountId(arguments, context), context, PROPERTIES, PROPERTIES::contains);
    return context
        .ports()
        .accountData()
        .read(context.account(), PushSubscriptions.CODEC)
        .thenApply(
            all -> {
              all.removeExpired(Instant.now());
              Map<String, ObjectNode> byId = new LinkedHashMap<>();
              all.all().forEach((id, each) -> byId.put(id, (ObjectNode) each));
              byId.values()
                  .removeIf(each -> !PushSubscriptions.belongsTo(each, context.credential()));
              ObjectNode response = call.response(context, "", byId);
              response.remove(List.of("accountId", "state"));
              return JmapMethodResult.of(response);
            });
  }

  /** Adds the user's {@code accountId}, which the standard argument parsers require. */
  static MethodArguments withAccountId(MethodArguments arguments, JmapCallContext context) {
    return new MethodArguments(arguments.json().deepCopy().put("accountId", context.accountId()));
  }
}
