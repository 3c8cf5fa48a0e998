package dev.staffetta.nemesis.model;

import dev.staffetta.admin.ApiClient;
import java.util.Optional;
import java.util.OptionalInt;

/** What the model knows of a domain. Confined to the thread of its history. */
final class Tenant {
  final String domain;
  final ApiClient token;

  /** The phase in which a second factor became required. */
  OptionalInt requiresFactorSince = OptionalInt.empty();

  boolean hasNoGrace;
  boolean isFull;
  boolean hasFullQuarantine;
  int maxAccounts = Integer.MAX_VALUE;
  Optional<User> archive = Optional.empty();

  Tenant(String domain, ApiClient operator) {
    this.domain = domain;
    operator.ok("PUT /v1/domains/" + domain);
    // Or the server would spend most of a run on generating RSA keys.
    operator.ok("POST " + path() + "/dkim", "{'selector':'first','algorithm':'ed25519'}");
    token = operator.issue("{'name':'%s','domains':['%<s']}".formatted(domain));
  }

  boolean isPastDeadline(int phase) {
    return requiresFactorSince.isPresent()
        && (hasNoGrace || (phase == 2 && requiresFactorSince.getAsInt() < 2));
  }

  String path() {
    return "/v1/domains/" + domain;
  }
}
