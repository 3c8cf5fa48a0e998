package dev.staffetta.jmap.push;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.Answer;
import dev.staffetta.jmap.Arguments;
import dev.staffetta.jmap.CallContext;
import dev.staffetta.jmap.Capability;
import dev.staffetta.jmap.CoreCapability;
import dev.staffetta.jmap.GetCall;
import dev.staffetta.jmap.Method;
import dev.staffetta.jmap.MethodError;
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
public final class PushSubscriptionGet implements Method {
  private static final List<String> PROPERTIES =
      List.of("id", "deviceClientId", "verificationCode", "expires", "types");

  /** They would let others send to the device. */
  private static final Set<String> SECRET = Set.of("url", "keys");

  @Override
  public String name() {
    return "PushSubscription/get";
  }

  @Override
  public Capability capability() {
    return CoreCapability.CORE;
  }

  @Override
  public CompletionStage<Answer> answer(Arguments arguments, CallContext context) {
    if (arguments.optionalStrings("properties").orElse(List.of()).stream()
        .anyMatch(SECRET::contains)) {
      throw new MethodError("forbidden", "url and keys are told to nobody");
    }
    GetCall call =
        GetCall.read(ofUser(arguments, context), context, PROPERTIES, PROPERTIES::contains);
    return Subscriptions.of(context.account(), context.ports().notes())
        .thenApply(
            all -> {
              all.forgetExpired(Instant.now());
              Map<String, ObjectNode> byId = new LinkedHashMap<>();
              all.all().forEach((id, each) -> byId.put(id, (ObjectNode) each));
              byId.values().removeIf(each -> !Subscriptions.belongsTo(each, context.credential()));
              ObjectNode response = call.response(context, "", byId);
              response.remove(List.of("accountId", "state"));
              return Answer.of(response);
            });
  }

  /** The same arguments, for what reads those of accounts. */
  static Arguments ofUser(Arguments arguments, CallContext context) {
    return new Arguments(arguments.json().deepCopy().put("accountId", context.accountId()));
  }
}
