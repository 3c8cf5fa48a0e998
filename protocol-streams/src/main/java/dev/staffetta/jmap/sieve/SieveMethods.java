package dev.staffetta.jmap.sieve;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.config.Unicode;
import dev.staffetta.jmap.Answer;
import dev.staffetta.jmap.Arguments;
import dev.staffetta.jmap.CallContext;
import dev.staffetta.jmap.Capability;
import dev.staffetta.jmap.Filters;
import dev.staffetta.jmap.GetCall;
import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.jmap.Json;
import dev.staffetta.jmap.Method;
import dev.staffetta.jmap.MethodError;
import dev.staffetta.jmap.QueryCall;
import dev.staffetta.jmap.SetError;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.SieveScript;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/** Lists all methods for Sieve scripts and implements the read-only ones. */
public final class SieveMethods {
  public static final List<Method> ALL =
      List.of(
          new Question("SieveScript/get", SieveMethods::get),
          new SieveSet(),
          new Question("SieveScript/query", SieveMethods::query),
          new Question("SieveScript/validate", SieveMethods::validate));

  private SieveMethods() {}

  /** Of all scripts of an account. */
  public static CompletionStage<String> state(AccountId account, JmapPorts ports) {
    return ports.scripts().all(account).thenApply(SieveObjects::state);
  }

  private record Question(
      String name, BiFunction<Arguments, CallContext, CompletionStage<ObjectNode>> answer)
      implements Method {
    @Override
    public Capability capability() {
      return SieveCapability.SIEVE;
    }

    @Override
    public CompletionStage<Answer> answer(Arguments arguments, CallContext context) {
      return answer.apply(arguments, context).thenApply(Answer::of);
    }
  }

  /** RFC 9661 2.3. */
  private static CompletionStage<ObjectNode> get(Arguments arguments, CallContext context) {
    GetCall call =
        GetCall.read(
            arguments, context, SieveObjects.PROPERTIES, SieveObjects.PROPERTIES::contains);
    return context
        .ports()
        .scripts()
        .all(context.account())
        .thenApply(
            scripts -> {
              Map<String, ObjectNode> all = new LinkedHashMap<>();
              scripts.all().forEach(script -> all.put(script.id(), SieveObjects.json(script)));
              return call.response(context, SieveObjects.state(scripts), all);
            });
  }

  /** RFC 9661 2.5. */
  private static CompletionStage<ObjectNode> query(Arguments arguments, CallContext context) {
    QueryCall call = QueryCall.read(arguments, context);
    Predicate<SieveScript> filter =
        call.filter()
            .map(wanted -> Filters.read(wanted, SieveMethods::condition))
            .orElse(s -> true);
    Optional<Comparator<SieveScript>> order =
        call.sort().stream().map(SieveMethods::comparator).reduce(Comparator::thenComparing);
    return context
        .ports()
        .scripts()
        .all(context.account())
        .thenApply(
            scripts -> {
              List<SieveScript> found = new ArrayList<>(scripts.all());
              found.removeIf(filter.negate());
              order.ifPresent(found::sort);
              return call.response(
                  context,
                  SieveObjects.state(scripts),
                  false,
                  found.stream().map(SieveScript::id).toList());
            });
  }

  private static Predicate<SieveScript> condition(ObjectNode wanted) {
    Predicate<SieveScript> all = script -> true;
    for (String name : (Iterable<String>) wanted::fieldNames) {
      if (name.equals("name") && wanted.path(name).isTextual()) {
        String part = Unicode.toLowerCase(wanted.path(name).textValue());
        all = all.and(script -> script.name().toLowerCase(Locale.ROOT).contains(part));
      } else if (name.equals("isActive") && wanted.path(name).isBoolean()) {
        boolean isActive = wanted.path(name).booleanValue();
        all = all.and(script -> script.isActive() == isActive);
      } else {
        throw new MethodError("unsupportedFilter", "scripts have a name, and isActive");
      }
    }
    return all;
  }

  private static Comparator<SieveScript> comparator(ObjectNode wanted) {
    Comparator<SieveScript> order =
        switch (wanted.path("property").asText()) {
          case "name" -> Comparator.comparing(script -> script.name().toLowerCase(Locale.ROOT));
          case "isActive" -> Comparator.comparing(SieveScript::isActive);
          default -> throw new MethodError("unsupportedSort", "by name or isActive");
        };
    return wanted.path("isAscending").asBoolean(true) ? order : order.reversed();
  }

  /** RFC 9661 2.6. */
  private static CompletionStage<ObjectNode> validate(Arguments arguments, CallContext context) {
    arguments.checkAccount(context);
    return ScriptText.of(context, arguments.string("blobId"))
        .thenApply(SieveObjects::fault)
        .exceptionally(failure -> Optional.of(SetError.of(failure)))
        .thenApply(
            fault -> {
              ObjectNode json = Json.object().put("accountId", context.accountId());
              json.set("error", fault.map(SetError::json).orElse(null));
              return json;
            });
  }
}
