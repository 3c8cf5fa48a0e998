package dev.staffetta.nemesis.model;

import dev.staffetta.admin.ApiClient;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares what the product lets people do with what the model allows. */
final class Checks {
  private Checks() {}

  /** Tries every secret that the account has ever had. */
  static void ofUser(World world, User user) {
    boolean isLockedOut = user.tenant.isPastDeadline(world.phase) && user.codes.isEmpty();
    for (Secret secret : user.secrets) {
      if (isLockedOut && secret.isWeak) {
        Invariant.STRENGTH_HOLDS.require(
            !secret.opens.getAsBoolean(),
            "a password's " + secret.kind + " works after the deadline",
            user);
        if (secret.endsAt == Secret.Ending.OWN_PASSWORD_CHANGE) {
          secret.end("the deadline");
        }
      } else if (secret.endedBy.isPresent() || user.state != User.State.ACTIVE) {
        Invariant.REVOKED_STAYS_REVOKED.require(
            !secret.opens.getAsBoolean(),
            "%s works after %s"
                .formatted(
                    secret.kind,
                    Stream.of(secret.endedBy.orElse(user.state.name()), world.lastEvent)
                        .distinct()
                        .collect(Collectors.joining(" and "))),
            user);
      }
    }
    if (user.password.isPresent()) {
      boolean opens = World.readsMail(world.basic(user, user.password.get()));
      boolean isEnough = user.codes.isEmpty() && !isLockedOut;
      Invariant.STRENGTH_HOLDS.require(isEnough || !opens, "the password alone reads mail", user);
      Invariant.SUCCESS_IS_TRUE.require(
          !isEnough || opens == (user.state == User.State.ACTIVE),
          "the password " + (opens ? "works" : "fails") + " in state " + user.state,
          user);
    }
    if (user.codes.isEmpty() && user.hasHadRole) {
      world.logIn(user).ifPresent(session -> ofConsole(world, user, session));
    }
  }

  /** What can only be checked once the queue has been sent, or is too slow for each step. */
  static void ofWorld(World world) {
    for (Tenant tenant : world.tenants) {
      Invariant.LIMITS_HOLD.require(
          world.operator.ok("GET /v1/accounts?domain=" + tenant.domain).size()
              <= tenant.maxAccounts,
          "a domain exceeds max-accounts",
          tenant.domain);
      Invariant.ACCEPTED_MAIL_IS_ACCOUNTED_FOR.requireSoon(
          () ->
              !world
                  .operator
                  .ok("GET /v1/queue?domain=" + tenant.domain)
                  .toString()
                  .contains("copy-"),
          "a forwarded copy stays in the queue",
          tenant.domain);
    }
    world.users.forEach(user -> ofUser(world, user));
    for (Map.Entry<String, String> mail : world.site.relayed()) {
      for (MarkedMessage message : world.messages) {
        if (mail.getKey().startsWith("copy-") && mail.getValue().contains(message.subject())) {
          Invariant.REVOKED_STAYS_REVOKED.require(
              message.remote().contains(mail.getKey()),
              "mail is passed on after that was ended",
              mail.getKey());
          Invariant.BLOCKED_STAYS_BLOCKED.require(
              message.attachment().filter(mail.getValue()::contains).isEmpty(),
              "a blocked file is passed on",
              mail.getKey());
        }
      }
    }
    for (Tenant tenant : world.tenants) {
      List<MarkedMessage> hidden =
          world.messages.stream().filter(message -> message.isHiddenFrom(tenant)).toList();
      // Another tenant's mail is RoleMatrixTest's concern.
      hidden.stream()
          .flatMap(message -> message.owners().stream())
          .filter(user -> user.tenant == tenant)
          .findFirst()
          .ifPresent(
              user ->
                  ModelRoutes.readAll(world, user)
                      .forEach(
                          (route, text) ->
                              Invariant.NO_INDIRECT_ACCESS.require(
                                  hidden.stream()
                                      .map(MarkedMessage::subject)
                                      .flatMap(
                                          subject ->
                                              Stream.of(subject, MarkedMessage.idOf(subject)))
                                      .filter(word -> !world.typedIds.contains(word))
                                      .noneMatch(text::contains),
                                  route + " shows mail that the caller may not read",
                                  user)));
    }
  }

  /** The session has only the password behind it. */
  private static void ofConsole(World world, User user, ApiClient session) {
    for (Tenant tenant : world.tenants) {
      if (session.status("GET " + tenant.path() + "/settings") == 200) {
        Invariant.REVOKED_STAYS_REVOKED.require(
            user.roles.containsKey(tenant), "a role outlives its grantor, or its end", user);
        Invariant.STRENGTH_HOLDS.require(
            !tenant.isPastDeadline(world.phase),
            "the password alone administers a domain that requires a factor",
            user);
        Invariant.NO_INDIRECT_ACCESS.require(
            user.passwordKnownTo.map(scope -> scope.contains(tenant)).orElse(true),
            "a password that one tenant has set administers another",
            user);
      }
    }
  }
}
