package dev.staffetta.admin.audit;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.admin.endpoint.AdminRequest;
import dev.staffetta.admin.endpoint.Caller;
import dev.staffetta.admin.endpoint.Parameter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Turns a request into an {@link AuditRecord} of bounded size. Of the body it keeps only the fields
 * that the endpoint lists, and of an error only the status, so no secret is recorded by default.
 */
record RequestDescriber(AdminRequest request, String node, long millis, long id) {
  private static final int MAX_DETAILS = 20;
  private static final int MAX_VALUE_LENGTH = 300;
  private static final int MAX_DOMAINS = 1000;

  /** Matches a token, to redact its secret: a caller may pass the token instead of its name. */
  private static final Pattern TOKEN = Pattern.compile("(stf_[0-9a-f]{16})_[A-Za-z0-9_-]+");

  /** The record as of now; the handler adds domains and details while it runs. */
  AuditRecord describe(Optional<Integer> status) {
    Caller actor = request.actor();
    List<String> domains = request.auditedDomains();
    return new AuditRecord(
        millis,
        id,
        node,
        new AuditRecord.Actor(actor.kind(), actor.id(), actor.name(), actor.isOperator()),
        request.client().getHostAddress(),
        request.operation().id(),
        (domains.isEmpty() && status.isPresent() ? actor.domains() : domains)
            .stream().limit(MAX_DOMAINS).toList(),
        request.auditedAccount().map(one -> new AuditRecord.Account(one.key(), one.address())),
        details(),
        status);
  }

  private Map<String, String> details() {
    Map<String, String> all = new TreeMap<>(request.auditDetails());
    for (Parameter parameter : request.operation().parameters()) {
      request.query(parameter.name()).ifPresent(value -> all.put(parameter.name(), value));
    }
    addBodyFields(all);
    Map<String, String> kept = new TreeMap<>();
    all.entrySet().stream()
        .limit(MAX_DETAILS)
        .forEach(one -> kept.put(shorten(one.getKey()), shorten(one.getValue())));
    request.pathParameters().forEach((name, value) -> kept.put(name, shorten(value)));
    return kept;
  }

  private void addBodyFields(Map<String, String> details) {
    if (request.operation().auditedFields().isEmpty()) {
      return;
    }
    JsonNode body;
    try {
      body = AdminJson.read(request.text(), JsonNode.class);
    } catch (IllegalArgumentException e) {
      return; // The body was not read or is malformed; the status shows that.
    }
    for (String field : request.operation().auditedFields()) {
      if (body.hasNonNull(field)) {
        JsonNode value = body.get(field);
        details.put(field, value.isValueNode() ? value.asText() : value.toString());
      }
    }
  }

  private static String shorten(String value) {
    String safe = TOKEN.matcher(value).replaceAll("$1_…");
    return safe.codePointCount(0, safe.length()) <= MAX_VALUE_LENGTH
        ? safe
        : safe.substring(0, safe.offsetByCodePoints(0, MAX_VALUE_LENGTH)) + "…";
  }
}
