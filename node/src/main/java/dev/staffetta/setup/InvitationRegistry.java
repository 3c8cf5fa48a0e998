package dev.staffetta.setup;

import dev.staffetta.model.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;

/**
 * The invitations that this node has issued. Each is valid for an hour and for one machine, which
 * may retry if it missed the response. They are kept in memory only: a node forgets them when it
 * stops, and a new one is easy to issue.
 *
 * <p>A machine gets its node name when it joins, not before, so an accidental second invitation
 * leaves no gap and two invited machines get two names.
 *
 * <p>Thread-safe; guarded by this object.
 */
final class InvitationRegistry {
  /** How long each is good. */
  static final Duration VALIDITY = Duration.ofHours(1);

  private static final int MAX_INVITATIONS = 100;

  private final InstantSource clock;
  private final Map<String, IssuedInvitation> byId = new TreeMap<>();

  /**
   * An invitation that was given.
   *
   * @param wanted name of the new node; empty: the first that is free when it joins
   * @param newcomer who used it; empty: nobody yet
   */
  private record IssuedInvitation(
      InvitationCipher seal,
      Optional<String> wanted,
      Instant end,
      Optional<JoinedMachine> newcomer) {
    Optional<String> node() {
      return newcomer.map(JoinedMachine::node).or(() -> wanted);
    }

    boolean isOpenToAny() {
      return node().isEmpty();
    }

    /** Who wrote a letter; empty: nobody who has this invitation, or not the one who used it. */
    Optional<String> machine(byte[] letter) {
      try {
        return Optional.of(seal.decrypt(InvitationCipher.Direction.REQUEST, letter))
            .filter(machine -> newcomer.filter(one -> !one.machine().equals(machine)).isEmpty());
      } catch (IllegalArgumentException somebodyElse) {
        return Optional.empty();
      }
    }
  }

  /** A machine that joined, and what its node is called. */
  private record JoinedMachine(String machine, String node) {}

  /**
   * An invitation.
   *
   * @param secret that lets one machine in
   * @param node what it will be called, if none of the others joins before
   * @param others that are open, and for nodes of any name
   */
  record Ticket(String secret, String node, int others) {
    /** Without the secret. */
    @Override
    public String toString() {
      return "Ticket[" + node + "]";
    }
  }

  /** What a machine is told, sealed, whose node is called so. */
  record EncryptedReply(String node, ByteString letter) {}

  InvitationRegistry(InstantSource clock) {
    this.clock = clock;
  }

  /**
   * Invites a machine.
   *
   * @param wanted name of the new node, for which an earlier invitation is not good any more;
   *     empty: the first of node1, node2 … that is free
   * @param taken names that nodes have
   */
  synchronized Ticket invite(Optional<String> wanted, Collection<String> taken) {
    Instant now = clock.instant();
    byId.values().removeIf(given -> !given.end().isAfter(now));
    wanted.ifPresent(name -> withdraw(name, taken));
    if (byId.size() >= MAX_INVITATIONS) {
      throw new Refusal(
          Refusal.Code.LIMIT,
          "there are " + MAX_INVITATIONS + " invitations already; use them, or wait");
    }
    int others = (int) byId.values().stream().filter(IssuedInvitation::isOpenToAny).count();
    String name = wanted.orElseGet(() -> free(taken));
    InvitationCipher seal = InvitationCipher.random();
    byId.put(seal.id(), new IssuedInvitation(seal, wanted, now.plus(VALIDITY), Optional.empty()));
    return new Ticket(seal.secret(), name, wanted.isPresent() ? 0 : others);
  }

  /** Makes a name free again that nobody has joined by; fails where somebody has. */
  private void withdraw(String name, Collection<String> taken) {
    if (taken.contains(name)
        || byId.values().stream()
            .flatMap(given -> given.newcomer().stream())
            .anyMatch(newcomer -> newcomer.node().equals(name))) {
      throw new Refusal(
          Refusal.Code.ALREADYEXISTS,
          "there is a node " + name + ", or a machine that joined as one; choose another name");
    }
    byId.values().removeIf(given -> given.wanted().filter(name::equals).isPresent());
  }

  private String free(Collection<String> taken) {
    Set<String> all = new HashSet<>(taken);
    byId.values().forEach(given -> given.node().ifPresent(all::add));
    return IntStream.iterate(1, n -> n + 1)
        .mapToObj(n -> "node" + n)
        .filter(name -> !all.contains(name))
        .findFirst()
        .orElseThrow();
  }

  private Optional<IssuedInvitation> good(String id) {
    return Optional.ofNullable(byId.get(id)).filter(given -> given.end().isAfter(clock.instant()));
  }

  /** Whether a letter is of a machine that may join. */
  synchronized boolean mayJoin(String id, byte[] letter) {
    return good(id).flatMap(given -> given.machine(letter)).isPresent();
  }

  /**
   * Answers a machine that uses an invitation.
   *
   * @param id of the invitation
   * @param letter sealed
   * @param taken names that nodes have
   * @param welcome what the node of this name gets, as text
   * @return empty: there is no such invitation, or another machine has used it
   */
  synchronized Optional<EncryptedReply> redeem(
      String id, byte[] letter, Collection<String> taken, Function<String, String> welcome) {
    Optional<IssuedInvitation> found = good(id);
    Optional<String> machine = found.flatMap(given -> given.machine(letter));
    if (machine.isEmpty()) {
      return Optional.empty();
    }
    IssuedInvitation given = found.orElseThrow();
    String node = given.node().orElseGet(() -> free(taken));
    byte[] answer = given.seal().encrypt(InvitationCipher.Direction.ANSWER, welcome.apply(node));
    JoinedMachine newcomer = new JoinedMachine(machine.get(), node);
    byId.put(
        id, new IssuedInvitation(given.seal(), given.wanted(), given.end(), Optional.of(newcomer)));
    return Optional.of(new EncryptedReply(node, ByteString.fromArrayUnsafe(answer)));
  }
}
