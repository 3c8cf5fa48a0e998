package dev.staffetta.nemesis.history;

import dev.staffetta.nemesis.history.Operation.Delivery;
import dev.staffetta.nemesis.history.Operation.FlagChange;
import dev.staffetta.nemesis.history.Operation.Removal;
import dev.staffetta.nemesis.history.Operation.Transfer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;

/**
 * Generates histories by simulating a two-node cluster with one account and a {@link ModelDefect},
 * from a seed. Operations start, take effect and return at different times, so they overlap.
 * Crashes and network partitions occur at random.
 */
final class ModelCluster {
  private static final List<String> FLAGS = List.copyOf(FlagChecks.FLAGS);
  private static final int CLIENTS = 6;

  private final Random random;
  private final ModelDefect defect;
  private final List<Folder> folders =
      List.of(new Folder("alice", "INBOX"), new Folder("alice", "Work"));
  private final List<Operation> operations = new ArrayList<>();
  private final List<FolderRead> reads = new ArrayList<>();
  private final List<NetworkPartitionPeriod> isolations = new ArrayList<>();
  private final List<Pending> pending = new ArrayList<>();
  private ModelMailbox currentState = new ModelMailbox();
  private ModelMailbox durable = new ModelMailbox();
  private ModelMailbox replica = new ModelMailbox();

  /** The isolated side's state during a network partition. */
  private Optional<ModelMailbox> isolatedState = Optional.empty();

  private long splitSince;
  private long clock;
  private int tokens;

  ModelCluster(ModelDefect defect, long seed) {
    this.defect = defect;
    this.random = new Random(seed);
  }

  /** An operation or read under way, with what is known of it so far. */
  private static final class Pending {
    final int client;
    final long began;
    final Folder folder;

    /** The operation to run; empty for a read. */
    final Optional<Operation> draft;

    boolean isApplied;
    boolean isPossible = true;
    boolean hasNoEffect;
    OptionalLong uid = OptionalLong.empty();
    List<FolderRead.Sighting> seen = List.of();
    long uidNext;

    Pending(int client, long began, Folder folder, Optional<Operation> draft) {
      this.client = client;
      this.began = began;
      this.folder = folder;
      this.draft = draft;
    }

    boolean isRead() {
      return draft.isEmpty();
    }
  }

  History run(int steps) {
    for (int i = 0; i < steps; i++) {
      clock += 1_000_000_000L;
      int throwOf = random.nextInt(200);
      if (throwOf < 4) {
        crash();
      } else if (throwOf == 4) {
        splitOrHeal();
      } else if (throwOf < 20) {
        durable = new ModelMailbox(currentState);
      } else if (throwOf < 40) {
        replica = new ModelMailbox(currentState);
      } else {
        step(random.nextInt(CLIENTS));
      }
    }
    if (isolatedState.isPresent()) {
      splitOrHeal();
    }
    crash();
    for (Folder folder : folders) {
      clock += 1_000_000_000L;
      reads.add(read("reader", "node1", clock, folder, currentState, true));
    }
    return new History(operations, reads, List.of(), isolations);
  }

  private String node(int client) {
    return client % 2 == 0 ? "node1" : "node2";
  }

  /** Clients of node 2 are cut off while there is a split. */
  private boolean isAlone(int client) {
    return isolatedState.isPresent() && node(client).equals("node2");
  }

  private void step(int client) {
    Optional<Pending> mine = pending.stream().filter(p -> p.client == client).findFirst();
    if (mine.isEmpty()) {
      pending.add(begin(client));
    } else if (!mine.get().isApplied) {
      apply(mine.get());
    } else {
      pending.remove(mine.get());
      boolean isAnswered = mine.get().isPossible && random.nextInt(30) != 0;
      end(mine.get(), isAnswered ? Outcome.DONE : Outcome.UNKNOWN);
    }
  }

  private Pending begin(int client) {
    Folder folder = folders.get(random.nextInt(folders.size()));
    Folder other = folders.get(1 - folders.indexOf(folder));
    Attempt attempt =
        new Attempt("client" + client, node(client), new TimeSpan(clock, clock), Outcome.UNKNOWN);
    List<FolderRead.Sighting> there = currentState.sightings(folder);
    int throwOf = random.nextInt(10);
    if (throwOf < 3) {
      return new Pending(client, clock, folder, Optional.empty());
    }
    if (throwOf < 6 || there.isEmpty()) {
      tokens++;
      Set<String> flags = random.nextBoolean() ? Set.of() : Set.of(FLAGS.get(0));
      Operation delivery =
          new Delivery(attempt, "t" + tokens, List.of(folder), flags, OptionalLong.empty());
      return new Pending(client, clock, folder, Optional.of(delivery));
    }
    FolderRead.Sighting message = there.get(random.nextInt(there.size()));
    MessageInstance instance = new MessageInstance(folder, message.uid());
    Operation draft =
        switch (throwOf) {
          case 6 -> new Removal(attempt, instance, message.token(), "EXPUNGE");
          case 7 ->
              new Transfer(
                  attempt,
                  instance,
                  message.token(),
                  other,
                  OptionalLong.empty(),
                  random.nextInt(4) != 0);
          default ->
              new FlagChange(
                  attempt,
                  instance,
                  message.token(),
                  FLAGS.get(random.nextInt(FLAGS.size())),
                  random.nextBoolean());
        };
    return new Pending(client, clock, folder, Optional.of(draft));
  }

  private void apply(Pending p) {
    p.isApplied = true;
    ModelMailbox mailbox = currentState;
    if (isAlone(p.client)) {
      if (defect != ModelDefect.NO_FENCING) {
        p.isPossible = false;
        return;
      }
      mailbox = isolatedState.get();
    }
    if (p.isRead()) {
      ModelMailbox source =
          defect == ModelDefect.STALE_READS && random.nextInt(4) == 0 ? replica : mailbox;
      p.seen = source.sightings(p.folder);
      p.uidNext = source.uidNext(p.folder);
    } else {
      change(p, mailbox, false);
    }
  }

  private void change(Pending p, ModelMailbox mailbox, boolean isCrashing) {
    Operation draft = p.draft.orElseThrow();
    if (draft instanceof Delivery delivery) {
      ModelMailbox.Message message = new ModelMailbox.Message(delivery.token(), delivery.flags());
      p.uid = OptionalLong.of(mailbox.add(p.folder, message));
      if (defect == ModelDefect.NO_DEDUPLICATION && random.nextInt(20) == 0) {
        p.uid = OptionalLong.of(mailbox.add(p.folder, message));
      }
    } else if (draft instanceof FlagChange change) {
      mailbox.change(change.instance(), change.flag(), change.sets());
    } else if (draft instanceof Removal removal) {
      mailbox.in(removal.instance().folder()).remove(removal.instance().uid());
    } else if (draft instanceof Transfer transfer) {
      transfer(p, transfer, mailbox, isCrashing);
    }
  }

  private void transfer(Pending p, Transfer transfer, ModelMailbox mailbox, boolean isCrashing) {
    ModelMailbox.Message message =
        mailbox.in(transfer.source().folder()).get(transfer.source().uid());
    if (message == null) {
      p.hasNoEffect = true;
      return;
    }
    boolean losesFlags = defect == ModelDefect.FLAGS_NOT_MOVED && transfer.moves();
    p.uid =
        OptionalLong.of(
            mailbox.add(
                transfer.target(),
                losesFlags ? new ModelMailbox.Message(message.token(), Set.of()) : message));
    if (transfer.moves() && !(isCrashing && defect == ModelDefect.MOVE_NOT_ATOMIC)) {
      mailbox.in(transfer.source().folder()).remove(transfer.source().uid());
    }
  }

  private void end(Pending p, Outcome outcome) {
    Attempt attempt =
        new Attempt("client" + p.client, node(p.client), new TimeSpan(p.began, clock), outcome);
    if (p.isRead()) {
      if (outcome == Outcome.DONE) {
        reads.add(
            new FolderRead(
                attempt.client(),
                attempt.node(),
                attempt.span(),
                p.folder,
                1,
                OptionalLong.of(p.uidNext),
                p.seen,
                false));
      }
      return;
    }
    operations.add(finished(p, attempt));
  }

  private static Operation finished(Pending p, Attempt attempt) {
    boolean isDone = attempt.isDone();
    Operation draft = p.draft.orElseThrow();
    if (draft instanceof Delivery d) {
      // Every second reply omits the UID, as SMTP does.
      boolean tells = isDone && p.began % 2 == 0;
      OptionalLong uid = tells ? p.uid : OptionalLong.empty();
      return new Delivery(attempt, d.token(), d.folders(), d.flags(), uid);
    }
    if (draft instanceof FlagChange f) {
      return new FlagChange(attempt, f.instance(), f.token(), f.flag(), f.sets());
    }
    if (draft instanceof Removal r) {
      return new Removal(attempt, r.instance(), r.token(), r.by());
    }
    Transfer t = (Transfer) draft;
    Outcome outcome = isDone && p.hasNoEffect ? Outcome.REFUSED : attempt.outcome();
    return new Transfer(
        attempt.withOutcome(outcome),
        t.source(),
        t.token(),
        t.target(),
        isDone ? p.uid : OptionalLong.empty(),
        t.moves());
  }

  private void crash() {
    List<Pending> all = new ArrayList<>(pending);
    pending.clear();
    for (Pending p : all) {
      boolean happens = !p.isRead() && !p.isApplied && !isAlone(p.client) && random.nextBoolean();
      if (happens) {
        change(p, currentState, true);
      }
      end(p, Outcome.UNKNOWN);
    }
    if (defect == ModelDefect.ACKNOWLEDGED_BEFORE_FSYNC) {
      currentState = new ModelMailbox(durable);
    } else if (defect == ModelDefect.UIDNEXT_NOT_KEPT) {
      currentState.forgetUidNext();
    }
  }

  private void splitOrHeal() {
    if (isolatedState.isEmpty()) {
      isolatedState = Optional.of(new ModelMailbox(currentState));
      splitSince = clock;
    } else {
      isolatedState = Optional.empty();
      isolations.add(
          new NetworkPartitionPeriod(
              new HashSet<>(List.of("node2")), new TimeSpan(splitSince, clock), false));
    }
  }

  private FolderRead read(
      String client, String node, long at, Folder folder, ModelMailbox from, boolean isFinal) {
    return new FolderRead(
        client,
        node,
        new TimeSpan(at, at + 1),
        folder,
        1,
        OptionalLong.of(from.uidNext(folder)),
        from.sightings(folder),
        isFinal);
  }
}
