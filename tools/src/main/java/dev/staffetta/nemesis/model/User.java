package dev.staffetta.nemesis.model;

import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** What the model knows of an account. Confined to the thread of its history. */
final class User {
  enum State {
    ACTIVE,
    SUSPENDED,
    REMOVED
  }

  final String address;
  final Tenant tenant;
  final List<Secret> secrets = new ArrayList<>();

  /** The domains that it administers, each with the account that made it so, if one did. */
  final Map<Tenant, Optional<User>> roles = new HashMap<>();

  /** The remote addresses that must get its mail, by what passes it on. */
  final Map<String, String> copiesTo = new HashMap<>();

  /** The recovery codes of its second factor; empty without one. */
  Optional<Deque<String>> codes = Optional.empty();

  /** Empty if nobody can rely on a password, as after a restore. */
  Optional<String> password = Optional.empty();

  /** The domains of the tenant who has handed out the password; empty for the operator. */
  Optional<Set<Tenant>> passwordKnownTo = Optional.empty();

  /** The phase in which an administrator has last let the user in. */
  int handedOverIn = -1;

  /** The password in the file for {@code apply}. */
  Optional<String> declared = Optional.empty();

  /** Whether the account was secured since it first got that password. */
  boolean isDeclaredEnded;

  State state = State.ACTIVE;
  boolean hasHadRole;
  boolean isOffboarded;
  boolean hasUsedBrowser;
  boolean isOnList = true;

  User(String address, Tenant tenant) {
    this.address = address;
    this.tenant = tenant;
  }

  String path() {
    return "/v1/accounts/" + address;
  }

  boolean exists() {
    return state == State.ACTIVE || state == State.SUSPENDED;
  }

  /** Whether an administrator of just these domains may read and change the account. */
  boolean isWithin(Set<Tenant> scope) {
    return scope.contains(tenant) && scope.containsAll(roles.keySet());
  }

  void remember(String kind, Secret.Ending endsAt, boolean isWeak, BooleanSupplier opens) {
    secrets.add(new Secret(kind, endsAt, isWeak, opens));
  }

  void end(Secret.Ending event, Object cause) {
    secrets.stream()
        .filter(secret -> secret.endsAt.compareTo(event) <= 0)
        .forEach(secret -> secret.end(cause));
  }

  @Override
  public String toString() {
    return address;
  }
}
