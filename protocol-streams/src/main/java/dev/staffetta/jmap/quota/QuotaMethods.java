package dev.staffetta.jmap.quota;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.ChangesArguments;
import dev.staffetta.jmap.FunctionMethod;
import dev.staffetta.jmap.GetArguments;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodException;
import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.jmap.MethodArguments;
import dev.staffetta.jmap.QueryArguments;
import dev.staffetta.jmap.QueryChangesArguments;
import dev.staffetta.jmap.QueryFilterParser;
import dev.staffetta.jmap.mail.MailCapability;
import dev.staffetta.model.AccountId;
import dev.staffetta.ports.Quotas.Quota;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The quota methods. An account has either one quota, on the total octets of its messages, or none,
 * in which case only disk space limits it.
 */
public final class QuotaMethods {
  public static final JmapCapability CAPABILITY = QuotaCapability.QUOTA;

  private static final String ID = "storage";

  /** The state of an account that has none. */
  private static final String NONE = "none";

  /** What is used of which limit. */
  private static final Pattern STATE = Pattern.compile("[0-9]{1,19}-[0-9]{1,19}");

  private static final List<String> PROPERTIES =
      List.of(
          "id",
          "resourceType",
          "used",
          "hardLimit",
          "scope",
          "name",
          "types",
          "warnLimit",
          "softLimit",
          "description");

  public static final List<JmapMethod> ALL =
      List.of(
          new FunctionMethod("Quota/get", CAPABILITY, QuotaMethods::get),
          new FunctionMethod("Quota/changes", CAPABILITY, QuotaMethods::changes),
          new FunctionMethod("Quota/query", CAPABILITY, QuotaMethods::query),
          new FunctionMethod("Quota/queryChanges", CAPABILITY, QuotaMethods::queryChanges));

  private QuotaMethods() {}

  /** There is none for who knows no type that it is on (RFC 9425 4.1, types). */
  private static CompletionStage<Optional<Quota>> limited(JmapCallContext context) {
    return context.uses(MailCapability.MAIL)
        ? limited(context.account(), context.ports())
        : CompletableFuture.completedStage(Optional.empty());
  }

  private static CompletionStage<Optional<Quota>> limited(AccountId account, JmapPorts ports) {
    return ports
        .directory()
        .quota(account)
        .thenApply(quota -> Optional.of(quota).filter(Quota::isLimited));
  }

  /** The state of {@code Quota}, for who only wants to know whether it changed. */
  public static CompletionStage<String> state(AccountId account, JmapPorts ports) {
    return limited(account, ports).thenApply(QuotaMethods::state);
  }

  /** RFC 9425 4.2. */
  private static CompletionStage<ObjectNode> get(
      MethodArguments arguments, JmapCallContext context) {
    GetArguments call = GetArguments.read(arguments, context, PROPERTIES, PROPERTIES::contains);
    return limited(context)
        .thenApply(
            quota ->
                call.response(
                    context,
                    state(quota),
                    quota.map(there -> Map.of(ID, json(there))).orElseGet(Map::of)));
  }

  /** RFC 9425 4.1. */
  private static ObjectNode json(Quota quota) {
    ObjectNode json =
        JmapJson.object()
            .put("id", ID)
            .put("resourceType", "octets")
            .put("used", quota.used())
            .put("hardLimit", Math.min(MethodArguments.MAX_INT, quota.limit()))
            .put("scope", "account")
            .put("name", "Storage");
    json.putArray("types").add("Email");
    return json.putNull("warnLimit").putNull("softLimit").putNull("description");
  }

  private static String state(Optional<Quota> quota) {
    return quota.map(there -> there.used() + "-" + there.limit()).orElse(NONE);
  }

  /** Whether there was a quota in a state; refuses what is none. */
  private static boolean wasThere(String state) {
    if (!state.equals(NONE) && !STATE.matcher(state).matches()) {
      throw ChangesArguments.cannotCalculate();
    }
    return !state.equals(NONE);
  }

  /** RFC 9425 4.3; what changes mostly is how much is used. */
  private static CompletionStage<ObjectNode> changes(
      MethodArguments arguments, JmapCallContext context) {
    ChangesArguments call = ChangesArguments.read(arguments, context);
    return limited(context)
        .thenApply(
            quota -> {
              String now = state(quota);
              boolean wasThere = wasThere(call.sinceState());
              boolean isTheSame = now.equals(call.sinceState());
              ObjectNode response =
                  call.response(
                      context,
                      now,
                      false,
                      !wasThere && quota.isPresent() ? List.of(ID) : List.of(),
                      wasThere && quota.isPresent() && !isTheSame ? List.of(ID) : List.of(),
                      wasThere && quota.isEmpty() ? List.of(ID) : List.of());
              boolean isOnlyMoreUsed =
                  !isTheSame
                      && quota
                          .filter(is -> call.sinceState().endsWith("-" + is.limit()))
                          .isPresent();
              return isOnlyMoreUsed
                  ? response.set("updatedProperties", JmapJson.strings(List.of("used")))
                  : response.putNull("updatedProperties");
            });
  }

  /** RFC 9425 4.4. */
  private static CompletionStage<ObjectNode> query(
      MethodArguments arguments, JmapCallContext context) {
    QueryArguments call = QueryArguments.read(arguments, context);
    return limited(context)
        .thenApply(
            quota ->
                call.response(
                    context, state(quota), true, found(quota, call.filter(), call.sort())));
  }

  /** RFC 9425 4.5. */
  private static CompletionStage<ObjectNode> queryChanges(
      MethodArguments arguments, JmapCallContext context) {
    QueryChangesArguments call = QueryChangesArguments.read(arguments, context);
    return limited(context)
        .thenApply(
            quota -> {
              boolean wasThere = wasThere(call.sinceQueryState());
              boolean isTheSame = state(quota).equals(call.sinceQueryState());
              return call.response(
                  context,
                  state(quota),
                  wasThere ? Set.of() : Set.of(ID),
                  wasThere && !isTheSame ? Set.of(ID) : Set.of(),
                  found(quota, call.filter(), call.sort()));
            });
  }

  private static List<String> found(
      Optional<Quota> quota, Optional<ObjectNode> filter, List<ObjectNode> sort) {
    for (ObjectNode comparator : sort) {
      if (!List.of("name", "used").contains(comparator.path("property").asText())) {
        throw new JmapMethodException(
            "unsupportedSort", "quotas can be sorted only by name or used");
      }
    }
    Predicate<ObjectNode> wanted =
        filter
            .map(each -> QueryFilterParser.read(each, QuotaMethods::condition))
            .orElse(all -> true);
    return quota.map(QuotaMethods::json).filter(wanted).isPresent() ? List.of(ID) : List.of();
  }

  private static Predicate<ObjectNode> condition(ObjectNode condition) {
    Predicate<ObjectNode> all = quota -> true;
    for (Map.Entry<String, JsonNode> each : condition.properties()) {
      all = all.and(condition(each.getKey(), each.getValue()));
    }
    return all;
  }

  private static Predicate<ObjectNode> condition(String name, JsonNode value) {
    return switch (name) {
      case "name" -> quota -> quota.path("name").asText().contains(value.asText());
      case "scope", "resourceType" -> quota -> quota.path(name).equals(value);
      case "type" -> quota -> value.asText().equals("Email");
      default ->
          throw new JmapMethodException(
              "unsupportedFilter", "unsupported filter condition " + name);
    };
  }
}
