package dev.staffetta.nemesis.model;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.nemesis.model.Secret.Ending;
import dev.staffetta.nemesis.model.User.State;
import dev.staffetta.nemesis.model.World.Admin;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The actions by which administrators begin and end an account's life, and its roles. */
final class AccountActions {
  private AccountActions() {}

  static void setPassword(World world, Step step) {
    User user = world.user(step);
    Admin admin = world.admin(step);
    String password = world.unique("password");
    // A first invitation is no handover, since nobody has had the account before.
    Optional<JsonNode> reply =
        step.variant() % 2 == 0 || !user.hasUsedBrowser
            ? world.manage(
                admin, user, "PUT " + user.path() + "/password", "{'password':'" + password + "'}")
            : world
                .manage(admin, user, "POST " + user.path() + "/password-link", "{}")
                .map(link -> URI.create(link.path("url").asText()).getFragment())
                .flatMap(
                    token ->
                        World.send(
                            world.web,
                            "PUT /password",
                            "{'token':'%s','password':'%s'}".formatted(token, password)));
    reply.ifPresent(any -> handOver(world, user, password, admin.scope(), step));
  }

  static void secure(World world, Step step) {
    User user = world.user(step);
    Admin admin = world.admin(step);
    String password = world.unique("password");
    world
        .manage(admin, user, "POST " + user.path() + "/secure", "{'password':'" + password + "'}")
        .ifPresent(
            report -> {
              for (String target : user.copiesTo.values()) {
                Invariant.PREVIEW_EQUALS_RUN.require(
                    report.toString().contains(target),
                    "securing has not reported where mail went",
                    report);
              }
              inherit(admin, user, any -> true);
              endEverything(world, user, step);
              handOver(world, user, password, admin.scope(), step);
            });
  }

  static void offboard(World world, Step step) {
    User user = world.user(step);
    Admin admin = world.admin(step);
    String path = user.path() + "/offboarding";
    Optional<JsonNode> preview = world.manage(admin, user, "POST " + path + "/preview", "{}");
    if (world.manage(admin, user, "PUT " + path, "{}").isEmpty()) {
      return;
    }
    Invariant.SUCCESS_IS_TRUE.requireSoon(
        () -> world.operator.ok("GET " + path).path("state").asText().equals("done"),
        "an offboarding does not end",
        user);
    JsonNode report = world.operator.ok("GET " + path);
    Set<JsonNode> done = report.path("items").valueStream().collect(Collectors.toSet());
    Set<JsonNode> announced =
        preview.orElseThrow().path("items").valueStream().collect(Collectors.toSet());
    // A repeated offboarding also reports what the earlier one did.
    Invariant.PREVIEW_EQUALS_RUN.require(
        user.isOffboarded ? done.containsAll(announced) : done.equals(announced),
        "an offboarding differs from its preview",
        announced + " and " + done);
    inherit(admin, user, any -> true);
    endEverything(world, user, step);
    user.roles.clear();
    user.state = State.SUSPENDED;
    user.isOffboarded = true;
    user.isOnList = false;
  }

  static void suspend(World world, Step step) {
    User user = world.user(step);
    world
        .manage(world.admin(step), user, "PUT " + user.path() + "/suspension", "{}")
        .ifPresent(any -> user.state = State.SUSPENDED);
  }

  static void resume(World world, Step step) {
    User user = world.user(step);
    if (world
        .manage(world.admin(step), user, "DELETE " + user.path() + "/suspension", "")
        .isPresent()) {
      readState(world, user);
    }
  }

  static void remove(World world, Step step) {
    User user = world.user(step);
    Admin admin = world.admin(step);
    if (world.manage(admin, user, "DELETE " + user.path(), "").isPresent()) {
      inherit(admin, user, any -> true);
      user.state = State.REMOVED;
      world.messages.stream()
          .filter(message -> message.owners().contains(user))
          .forEach(message -> message.protectedFrom().remove(user.tenant));
      user.isOnList = false;
      user.roles.clear();
      endRolesGrantedBy(world, user, any -> true);
      if (step.variant() % 3 == 0
          && World.send(world.operator, "POST " + user.path() + "/purge", "").isPresent()) {
        endEverything(world, user, step);
      }
    }
  }

  static void undelete(World world, Step step) {
    User user = world.user(step);
    if (!user.exists()
        && world
            .manage(world.admin(step), user, "POST " + user.path() + "/undelete", "{}")
            .isPresent()) {
      Invariant.LIMITS_HOLD.require(
          step.actor() == Step.Actor.OPERATOR
              || !user.tenant.isFull
              || !world.has(user, "Subject:"),
          "an undelete has exceeded max-storage",
          user);
      readState(world, user);
    }
  }

  /** A new person gets the address. */
  static void add(World world, Step step) {
    User user = world.user(step);
    Admin admin = world.admin(step);
    String password = world.unique("password");
    if (world
        .manage(admin, user, "PUT " + user.path(), "{'password':'" + password + "'}")
        .isPresent()) {
      endEverything(world, user, step);
      handOver(world, user, password, admin.scope(), step);
      user.state = State.ACTIVE;
      user.hasUsedBrowser = false;
      user.isOffboarded = false;
      user.declared = Optional.empty();
      user.isDeclaredEnded = false;
    }
  }

  static void restore(World world, Step step) throws IOException, InterruptedException {
    User user = world.user(step);
    // Few histories would otherwise have a removed account at this step.
    if (world.phase > 0 && user.exists() && step.variant() < 4) {
      remove(world, step);
    }
    if (world.phase > 0 && !user.exists()) {
      world.site.withBackup("restore", "--account", user.address);
      if (World.send(world.operator, "GET " + user.path(), "").isPresent()) {
        readState(world, user);
        user.password = Optional.empty();
        user.codes = Optional.empty();
        user.copiesTo.clear();
        user.declared = Optional.empty();
        user.isDeclaredEnded = false;
        user.isOffboarded = false;
        user.hasUsedBrowser = false;
      }
    }
  }

  /** The operator's file never changes, once it names an account. */
  static void apply(World world, Step step) {
    User user = world.user(step);
    String password = user.declared.orElseGet(() -> world.unique("password"));
    String file =
        "{'domains':{'%s':{'accounts':{'%s':{'password':'%s'}}}}}"
            .formatted(user.tenant.domain, user.address.split("@", 2)[0], password);
    if (user.exists()
        && World.send(world.operator, "POST /v1/apply", file).isPresent()
        && !user.isDeclaredEnded
        && !user.password.equals(Optional.of(password))) {
      user.declared = Optional.of(password);
      handOver(world, user, password, Optional.empty(), step);
    }
  }

  /** Makes the account an administrator of the other's domain. */
  static void grantRole(World world, Step step) {
    User user = world.user(step);
    Tenant tenant = world.other(step).tenant;
    Admin admin = world.admin(step);
    if (world
        .manage(admin, user, "PUT " + tenant.path() + "/administrators/" + user.address, "")
        .isPresent()) {
      user.hasHadRole = true;
      user.roles.merge(tenant, admin.user(), (old, added) -> admin.scope().isEmpty() ? added : old);
    }
  }

  static void revokeRole(World world, Step step) {
    User user = world.user(step);
    Tenant tenant = world.other(step).tenant;
    Admin admin = world.admin(step);
    if (world
        .manage(admin, user, "DELETE " + tenant.path() + "/administrators/" + user.address, "")
        .isPresent()) {
      inherit(admin, user, tenant::equals);
      user.roles.remove(tenant);
      endRolesGrantedBy(world, user, tenant::equals);
    }
  }

  /** The operator leaves a domain no room for accounts, mail or quarantined messages. */
  static void limit(World world, Step step) {
    Tenant tenant = world.user(step).tenant;
    String setting;
    switch (step.variant() % 3) {
      case 0 -> {
        tenant.maxAccounts = world.operator.ok("GET /v1/accounts?domain=" + tenant.domain).size();
        setting = "'max-accounts':'" + tenant.maxAccounts + "'";
      }
      case 1 -> {
        tenant.isFull = true;
        setting = "'max-storage':'1'";
      }
      default -> {
        tenant.hasFullQuarantine = true;
        setting = "'quarantine-size':'1'";
      }
    }
    world.operator.ok("PATCH " + tenant.path() + "/settings", "{'settings':{" + setting + "}}");
  }

  private static void readState(World world, User user) {
    boolean isSuspended =
        world.operator.ok("GET " + user.path() + "/suspension").path("suspended").asBoolean();
    user.state = isSuspended ? State.SUSPENDED : State.ACTIVE;
  }

  private static void handOver(
      World world, User user, String password, Optional<Set<Tenant>> by, Step step) {
    user.end(Ending.HANDOVER, step.action());
    world.rememberPassword(user, password);
    user.passwordKnownTo = by;
    user.handedOverIn = world.phase;
  }

  private static void endEverything(World world, User user, Step step) {
    user.end(Ending.SECURING, step.action());
    user.isDeclaredEnded = user.declared.isPresent();
    user.password = Optional.empty();
    user.codes = Optional.empty();
    user.copiesTo.clear();
    user.handedOverIn = world.phase;
    endRolesGrantedBy(world, user, any -> true);
  }

  /** An administrator who ends the access of their own grantor keeps their role. */
  private static void inherit(Admin admin, User grantor, Predicate<Tenant> isLost) {
    admin
        .user()
        .ifPresent(
            heir ->
                grantor.roles.forEach(
                    (tenant, earlier) -> {
                      if (isLost.test(tenant)) {
                        heir.roles.computeIfPresent(
                            tenant, (any, own) -> dependsOn(own, tenant, grantor) ? earlier : own);
                      }
                    }));
  }

  private static boolean dependsOn(Optional<User> link, Tenant tenant, User grantor) {
    return link.filter(
            user ->
                user == grantor
                    || dependsOn(
                        user.roles.getOrDefault(tenant, Optional.empty()), tenant, grantor))
        .isPresent();
  }

  private static void endRolesGrantedBy(World world, User grantor, Predicate<Tenant> isLost) {
    for (User user : world.users) {
      for (Tenant tenant : world.tenants) {
        if (isLost.test(tenant) && user.roles.remove(tenant, Optional.of(grantor))) {
          endRolesGrantedBy(world, user, tenant::equals);
        }
      }
    }
  }
}
