package dev.staffetta.nemesis.history;

import dev.staffetta.nemesis.history.Operation.Delivery;
import dev.staffetta.nemesis.history.Operation.FlagChange;
import dev.staffetta.nemesis.history.Operation.Removal;
import dev.staffetta.nemesis.history.Operation.Transfer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Indexes a history by instance, folder and content for the checks. */
final class HistoryIndex {
  /** A content in a folder. */
  record Placement(Folder folder, String token) {}

  private final List<Operation> operations;
  private final List<FolderRead> reads;
  private final Map<MessageInstance, InstanceHistory> instanceHistories = new HashMap<>();
  private final Map<Folder, Map<Long, InstanceHistory>> byFolder = new HashMap<>();
  private final Map<Placement, List<Operation>> creations = new HashMap<>();
  private final Map<Placement, List<Attempt>> removals = new HashMap<>();
  private final Map<String, List<Operation>> byToken = new HashMap<>();

  HistoryIndex(List<Operation> operations, List<FolderRead> reads) {
    this.operations = operations;
    this.reads = reads;
    operations.stream().filter(o -> o.attempt().isPossible()).forEach(this::enter);
    reads.forEach(this::enter);
    reads.forEach(this::absences);
    instanceHistories.values().forEach(this::guessOrigin);
  }

  private void enter(Operation operation) {
    if (operation instanceof Delivery delivery) {
      remember(delivery.token(), delivery);
      delivery
          .folders()
          .forEach(folder -> create(folder, delivery.token(), delivery.uid(), delivery));
    } else if (operation instanceof Transfer transfer) {
      remember(transfer.token(), transfer);
      create(transfer.target(), transfer.token(), transfer.uid(), transfer);
      if (transfer.moves()) {
        remove(transfer.source(), transfer.token(), transfer.attempt());
      }
    } else if (operation instanceof Removal removal) {
      remember(removal.token(), removal);
      remove(removal.instance(), removal.token(), removal.attempt());
    } else if (operation instanceof FlagChange change) {
      remember(change.token(), change);
      life(change.instance()).flagChanges.add(change);
    }
  }

  private void remember(String token, Operation operation) {
    byToken.computeIfAbsent(token, t -> new ArrayList<>()).add(operation);
  }

  private void create(Folder folder, String token, OptionalLong uid, Operation operation) {
    creations.computeIfAbsent(new Placement(folder, token), p -> new ArrayList<>()).add(operation);
    if (uid.isPresent()) {
      InstanceHistory life = life(new MessageInstance(folder, uid.getAsLong()));
      life.tokens.add(token);
      life.origin = java.util.Optional.of(operation);
      life.knownFrom(operation.attempt().effectiveAt());
    }
  }

  private void remove(MessageInstance instance, String token, Attempt attempt) {
    InstanceHistory life = life(instance);
    life.removals.add(attempt);
    life.goneFrom(attempt.effectiveAt());
    removals
        .computeIfAbsent(new Placement(instance.folder(), token), p -> new ArrayList<>())
        .add(attempt);
  }

  private void enter(FolderRead read) {
    for (FolderRead.Sighting sighting : read.messages()) {
      InstanceHistory life = life(new MessageInstance(read.folder(), sighting.uid()));
      life.tokens.add(sighting.token());
      life.knownFrom(read.span().ended());
    }
  }

  /** Marks instances that existed before the read, but are missing from it, as gone. */
  private void absences(FolderRead read) {
    Set<Long> seen = uids(read);
    for (InstanceHistory life : lives(read.folder())) {
      if (life.knownFrom < read.span().began() && !seen.contains(life.instance.uid())) {
        life.goneFrom(read.span().ended());
      }
    }
  }

  /** Sets the instance's origin if only one operation can have created it. */
  private void guessOrigin(InstanceHistory life) {
    List<Operation> possible = creations(life.instance.folder(), life.token());
    if (life.origin.isEmpty() && possible.size() == 1) {
      life.origin = java.util.Optional.of(possible.get(0));
    }
  }

  private InstanceHistory life(MessageInstance instance) {
    return instanceHistories.computeIfAbsent(
        instance,
        i -> {
          InstanceHistory life = new InstanceHistory(i);
          byFolder.computeIfAbsent(i.folder(), f -> new TreeMap<>()).put(i.uid(), life);
          return life;
        });
  }

  static Set<Long> uids(FolderRead read) {
    return read.messages().stream().map(FolderRead.Sighting::uid).collect(Collectors.toSet());
  }

  List<Operation> operations() {
    return operations;
  }

  List<FolderRead> reads() {
    return reads;
  }

  InstanceHistory lifeOf(MessageInstance instance) {
    return instanceHistories.getOrDefault(instance, new InstanceHistory(instance));
  }

  Collection<InstanceHistory> lives() {
    return instanceHistories.values();
  }

  Collection<InstanceHistory> lives(Folder folder) {
    return byFolder.getOrDefault(folder, Map.of()).values();
  }

  /** The operations that may have added this content to the folder. */
  List<Operation> creations(Folder folder, String token) {
    return creations.getOrDefault(new Placement(folder, token), List.of());
  }

  Map<Placement, List<Operation>> creations() {
    return creations;
  }

  /** The attempts that may have removed this content from the folder. */
  List<Attempt> removals(Folder folder, String token) {
    return removals.getOrDefault(new Placement(folder, token), List.of());
  }

  /** All operations on a content, for a report. */
  List<Operation> about(String token) {
    return byToken.getOrDefault(token, List.of());
  }
}
