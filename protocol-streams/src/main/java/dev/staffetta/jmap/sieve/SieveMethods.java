package dev.staffetta.jmap.sieve;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.config.Unicode;
import dev.staffetta.jmap.GetArguments;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodException;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.jmap.MethodArguments;
import dev.staffetta.jmap.QueryArguments;
import dev.staffetta.jmap.QueryFilterParser;
import dev.staffetta.jmap.SetError;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.SieveScript;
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
  public static final List<JmapMethod> ALL =
      List.of(
          new ReadOnlyMethod("SieveScript/get", SieveMethods::get),
          new SieveScriptSet(),
          new ReadOnlyMethod("SieveScript/query", SieveMethods::query),
          new ReadOnlyMethod("SieveScript/validate", SieveMethods::validate));

  private SieveMethods() {}

  /** The state string of an account's scripts. */
  public static CompletionStage<String> state(AccountId account, JmapPorts ports) {
    return ports.scripts().all(account).thenApply(SieveScriptObjects::state);
  }

  private record ReadOnlyMethod(
      String name,
      BiFunction<MethodArguments, JmapCallContext, CompletionStage<ObjectNode>> handler)
      implements JmapMethod {
    @Override
    public JmapCapability capability() {
      return SieveCapability.SIEVE;
    }

    @Override
    public CompletionStage<JmapMethodResult> invoke(
        MethodArguments arguments, JmapCallContext context) {
      return handler.apply(arguments, context).thenApply(JmapMethodResult::of);
    }
  }

  /** {@code SieveScript/get} (RFC 9661 2.3). */
  private static CompletionStage<ObjectNode> get(
      MethodArguments arguments, JmapCallContext context) {
    GetArguments call =
        GetArguments.read(
            arguments,
            context,
            SieveScriptObjects.PROPERTIES,
            SieveScriptObjects.PROPERTIES::contains);
    return context
        .ports()
        .scripts()
        .all(context.account())
        .thenApply(
            scripts -> {
              Map<String, ObjectNode> all = new LinkedHashMap<>();
              scripts
                  .all()
                  .forEach(script -> all.put(script.id(), SieveScriptObjects.json(script)));
              return call.response(context, SieveScriptObjects.state(scripts), all);
            });
  }

  /** {@code SieveScript/query} (RFC 9661 2.5). */
  private static CompletionStage<ObjectNode> query(
      MethodArguments arguments, JmapCallContext context) {
    QueryArguments call = QueryArguments.read(arguments, context);
    Predicate<SieveScript> filter =
        call.filter()
            .map(wanted -> QueryFilterParser.read(wanted, SieveMethods::condition))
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
                  SieveScriptObjects.state(scripts),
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
        throw new JmapMethodException(
            "unsupportedFilter", "scripts can be filtered only by name or isActive");
      }
    }
    return all;
  }

  private static Comparator<SieveScript> comparator(ObjectNode wanted) {
    Comparator<SieveScript> order =
        switch (wanted.path("property").asText()) {
          case "name" -> Comparator.comparing(script -> script.name().toLowerCase(Locale.ROOT));
          case "isActive" -> Comparator.comparing(SieveScript::isActive);
          default ->
              throw new JmapMethodException(
                  "unsupportedSort", "scripts can be sorted only by name or isActive");
        };
    return wanted.path("isAscending").asBoolean(true) ? order : order.reversed();
  }

  /** {@code SieveScript/validate} (RFC 9661 2.6). */
  private static CompletionStage<ObjectNode> validate(
      MethodArguments arguments, JmapCallContext context) {
    arguments.checkAccount(context);
    return SieveScriptBlobReader.read(context, arguments.string("blobId"))
        .thenApply(SieveScriptObjects::validate)
        .exceptionally(failure -> Optional.of(SetError.of(failure)))
        .thenApply(
            error -> {
              ObjectNode json = JmapJson.object().put("accountId", context.accountId());
              json.set("error", error.map(SetError::json).orElse(null));
              return json;
            });
  }
}
