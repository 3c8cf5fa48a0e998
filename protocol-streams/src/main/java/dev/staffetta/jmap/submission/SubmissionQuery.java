package dev.staffetta.jmap.submission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodException;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import dev.staffetta.jmap.QueryArguments;
import dev.staffetta.jmap.QueryFilterParser;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.StreamSupport;

/** {@code EmailSubmission/query} (RFC 8621 7.3). */
final class SubmissionQuery implements JmapMethod {
  @Override
  public String name() {
    return "EmailSubmission/query";
  }

  @Override
  public JmapCapability capability() {
    return SubmissionCapability.SUBMISSION;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    QueryArguments call = QueryArguments.read(arguments, context);
    return SubmissionGet.log(context)
        .thenApply(
            log ->
                JmapMethodResult.of(
                    call.response(
                        context, log.state(), true, findIds(log, call.filter(), call.sort()))));
  }

  /** The sorted ids of the submissions that match the filter. */
  static List<String> findIds(
      SubmissionLog log, Optional<ObjectNode> filter, List<ObjectNode> sort) {
    Predicate<ObjectNode> wanted =
        filter
            .map(each -> QueryFilterParser.read(each, SubmissionQuery::condition))
            .orElse(all -> true);
    Comparator<ObjectNode> order = Comparator.comparing(submission -> 0);
    for (ObjectNode comparator : sort) {
      Comparator<ObjectNode> next = order(comparator.path("property").asText());
      order =
          order.thenComparing(
              comparator.path("isAscending").asBoolean(true) ? next : next.reversed());
    }
    return log.all().values().stream()
        .filter(wanted)
        .sorted(order)
        .map(submission -> submission.path("id").asText())
        .toList();
  }

  private static Comparator<ObjectNode> order(String property) {
    return switch (property) {
      case "emailId", "threadId" -> Comparator.comparing(each -> each.path(property).asText());
      case "sentAt", "sendAt" -> Comparator.comparing(each -> each.path("sendAt").asText());
      default ->
          throw new JmapMethodException(
              "unsupportedSort", "submissions cannot be sorted by " + property);
    };
  }

  private static Predicate<ObjectNode> condition(ObjectNode condition) {
    Predicate<ObjectNode> all = submission -> true;
    for (Map.Entry<String, JsonNode> each : condition.properties()) {
      all = all.and(condition(each.getKey(), each.getValue()));
    }
    return all;
  }

  private static Predicate<ObjectNode> condition(String name, JsonNode value) {
    return switch (name) {
      case "identityIds" -> among("identityId", value);
      case "emailIds" -> among("emailId", value);
      case "threadIds" -> among("threadId", value);
      case "undoStatus" -> {
        if (!value.isTextual()) {
          throw JmapMethodException.invalidArguments("undoStatus must be a string");
        }
        yield submission -> submission.path(name).equals(value);
      }
      case "before" -> {
        Instant time = instant(value);
        yield submission -> sendAt(submission).isBefore(time);
      }
      case "after" -> {
        Instant time = instant(value);
        yield submission -> !sendAt(submission).isBefore(time);
      }
      default ->
          throw new JmapMethodException(
              "unsupportedFilter", "unsupported filter condition " + name);
    };
  }

  private static Predicate<ObjectNode> among(String property, JsonNode ids) {
    if (!ids.isArray()) {
      throw JmapMethodException.invalidArguments(property + "s must be a list of ids");
    }
    return submission ->
        StreamSupport.stream(ids.spliterator(), false)
            .anyMatch(id -> id.equals(submission.path(property)));
  }

  private static Instant sendAt(ObjectNode submission) {
    return Instant.parse(submission.path("sendAt").asText());
  }

  private static Instant instant(JsonNode value) {
    try {
      return Instant.parse(value.asText());
    } catch (DateTimeParseException e) {
      throw JmapMethodException.invalidArguments("a date must have the form 2026-01-02T03:04:05Z");
    }
  }
}
