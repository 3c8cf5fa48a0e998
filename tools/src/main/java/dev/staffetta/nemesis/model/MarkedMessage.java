package dev.staffetta.nemesis.model;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A message that the cluster has accepted.
 *
 * @param subject unique, and also in the Message-ID
 * @param attachment the unique text of its blocked file, if it has one
 * @param owners the accounts that have sent it or were meant to get it
 * @param protectedFrom the tenants who could not read any of those accounts then, until one is
 *     removed and so loses its roles
 * @param remote the addresses elsewhere that may get it
 */
record MarkedMessage(
    String subject,
    Optional<String> attachment,
    List<User> owners,
    Set<Tenant> protectedFrom,
    Set<String> remote) {
  /** A list's mail is not protected from the list's tenant, who chooses its members. */
  static MarkedMessage of(
      World world, String subject, Optional<String> attachment, List<User> owners) {
    boolean isForList = owners.size() > 1;
    return new MarkedMessage(
        subject,
        attachment,
        owners,
        world.tenants.stream()
            .filter(tenant -> !(isForList && world.list.endsWith("@" + tenant.domain)))
            .filter(tenant -> owners.stream().noneMatch(user -> user.isWithin(Set.of(tenant))))
            .collect(Collectors.toCollection(HashSet::new)),
        owners.stream()
            .flatMap(user -> user.copiesTo.values().stream())
            .collect(Collectors.toSet()));
  }

  boolean isHiddenFrom(Tenant tenant) {
    return protectedFrom.contains(tenant)
        && owners.stream().noneMatch(user -> user.isWithin(Set.of(tenant)));
  }

  /** The local part of the Message-ID of the message with this subject. */
  static String idOf(String subject) {
    return subject.replace("subject", "id");
  }
}
