package dev.staffetta.mailbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.staffetta.mailbox.MailboxCommand.Subscribe;
import dev.staffetta.mailbox.MailboxCommand.Subscribed;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.FlagSet;
import dev.staffetta.model.MailboxEvent;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MailboxStatus;
import dev.staffetta.model.MailboxView;
import dev.staffetta.model.Message;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.OpenMailbox;
import dev.staffetta.sharding.ChunkedReplySender;
import dev.staffetta.sharding.EntitySharding;
import dev.staffetta.sharding.PartitionLeaderWatch;
import dev.staffetta.sharding.SessionActors;
import dev.staffetta.system.ActorSystemPair;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A session subscribes to a mailbox on another node, which drops notifications and migrates. The
 * session's view must converge, without duplicate events.
 */
class MailboxSubscriptionTest {
  private static final ActorSystemPair SYSTEMS = new ActorSystemPair();
  private static final MailboxId ID = new MailboxId(new AccountId("alice@example.com"), 7);
  private static final EntitySharding.Timeouts TIMEOUT =
      new EntitySharding.Timeouts(
          Duration.ofMillis(500), Duration.ofMinutes(1), Duration.ofMillis(10));

  private static final MovingLead LEAD = new MovingLead();

  /** Fake leadership of the partition that holds all mailboxes of this test. */
  private static final class MovingLead implements PartitionLeaderWatch {
    final Set<Runnable> followers = ConcurrentHashMap.newKeySet();

    @Override
    public Runnable onLeaderChange(Runnable moved) {
      followers.add(moved);
      return () -> followers.remove(moved);
    }

    @Override
    public Duration attemptTimeout() {
      return TIMEOUT.attempt();
    }
  }

  @AfterAll
  static void stop() {
    SYSTEMS.close();
  }

  /** Asks the mailbox to do something in its own thread. */
  private record Do(Runnable what) {}

  /** Mailbox state shared by successive incarnations. Used on its actor's thread only. */
  private static final class Movable {
    MailboxView view = new MailboxView(ID, 5, 1, 1, List.of(), MessageTable.EMPTY);
    final Set<ActorRef<MailboxNotification>> subscribers = new HashSet<>();
    final Random random;
    Optional<ActorRef<MailboxCommand>> incarnation = Optional.empty();
    int incarnations;
    long recentFrom = 1;

    Movable(long seed) {
      random = new Random(seed);
    }

    /** A parent actor that outlives the incarnations, which are its children. */
    Behavior<Object> behavior() {
      return Behaviors.setup(
          context ->
              Behaviors.receive(Object.class)
                  .onMessage(
                      Do.class,
                      command -> {
                        command.what().run();
                        return Behaviors.same();
                      })
                  .onMessage(
                      Subscribe.class,
                      command -> {
                        if (incarnation.isEmpty()) {
                          incarnation =
                              Optional.of(
                                  context.spawn(
                                      Behaviors.receiveMessage(
                                          message ->
                                              message == MailboxCommand.Signal.STOP
                                                  ? Behaviors.stopped()
                                                  : Behaviors.same()),
                                      "incarnation-" + ++incarnations));
                        }
                        subscribers.add(command.subscriber());
                        ChunkedReplySender.answer(
                            context,
                            command.replyTo(),
                            new SubscribedChunkedReply(
                                new Subscribed(
                                    MissedChanges.initialState(view, command.known()),
                                    recentFrom,
                                    incarnation.get())));
                        return Behaviors.same();
                      })
                  .onMessage(
                      MailboxCommand.Unsubscribe.class,
                      command -> {
                        subscribers.remove(command.subscriber());
                        return Behaviors.same();
                      })
                  .onMessageEquals(MailboxCommand.Signal.STOP, Behaviors::stopped)
                  .build());
    }

    void move() {
      incarnation.ifPresent(old -> old.tell(MailboxCommand.Signal.STOP));
      incarnation = Optional.empty();
      subscribers.clear();
    }

    /** Makes a change, and sends or drops its notification. */
    void change(boolean mayLose) {
      long modseq = view.highestModseq() + 1;
      List<Message> rows = view.messages().stream().toList();
      List<Message> added = new ArrayList<>();
      List<Message> changed = new ArrayList<>();
      UidSet expunged = UidSet.EMPTY;
      int what = rows.isEmpty() ? 0 : random.nextInt(4);
      if (what <= 1) {
        int count = random.nextInt(20) == 0 ? 3000 : 1 + random.nextInt(3);
        for (int i = 0; i < count; i++) {
          added.add(
              new Message(view.uidNext() + i, 0, modseq, 5, Instant.EPOCH, ContentId.random()));
        }
      } else {
        Message row = rows.get(random.nextInt(rows.size()));
        if (what == 2) {
          changed.add(row.withFlags(new FlagSet(row.flags() ^ 1, row.keywords()), modseq));
        } else {
          expunged = UidSet.of(row.uid());
        }
      }
      MailboxEvent.Changed event =
          new MailboxEvent.Changed(
              view.highestModseq(),
              modseq,
              view.uidNext() + added.size(),
              List.of(),
              added,
              changed,
              expunged);
      view = view.after(event).orElseThrow();
      if (!mayLose || random.nextInt(3) > 0) {
        MailboxNotification notice =
            added.size() > 2000
                ? new MailboxNotification.ResyncRequired(5, modseq)
                : new MailboxNotification.EventOccurred(event, false);
        subscribers.forEach(subscriber -> subscriber.tell(notice));
      }
    }
  }

  /** Applies events to a view, like a session. */
  private static final class Listener {
    private Optional<MailboxView> view = Optional.empty();
    private final List<MailboxEvent> earlyEvents = new ArrayList<>();
    private long resyncCount;

    synchronized void on(MailboxEvent event) {
      if (view.isEmpty()) {
        earlyEvents.add(event);
        return;
      }
      MailboxView before = view.get();
      if (event instanceof MailboxEvent.Changed changed) {
        view = before.after(changed);
        assertThat(changed.modseq()).isGreaterThan(before.highestModseq());
      } else if (event instanceof MailboxEvent.Missed missed) {
        view = before.after(missed);
        assertThat(missed.modseq()).isGreaterThan(before.highestModseq());
      } else {
        resyncCount++;
      }
      assertThat(view).as("no gap is left to the session").isPresent();
    }

    synchronized void opened(MailboxView first) {
      view = Optional.of(first);
      earlyEvents.forEach(this::on);
    }

    synchronized MailboxView view() {
      return view.orElseThrow();
    }

    synchronized long resyncCount() {
      return resyncCount;
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void viewIsTheMailboxWhateverIsLostOrMoves(long seed) throws Exception {
    Movable movable = new Movable(seed);
    ActorRef<Object> there =
        SYSTEMS.there().systemActorOf(movable.behavior(), "mailbox-" + seed, Props.empty());
    Listener listener = new Listener();
    OpenMailbox open = open(there, listener, Duration.ofMillis(300));
    Random random = new Random(-seed);
    for (int i = 0; i < 300; i++) {
      there.tell(new Do(() -> movable.change(true)));
      if (random.nextInt(40) == 0) {
        there.tell(new Do(movable::move));
      }
      if (random.nextInt(10) == 0) {
        await(there, () -> 0L);
      }
    }
    MailboxView truth = await(there, () -> movable.view);
    Awaitility.await()
        .untilAsserted(
            () -> assertThat(listener.view().highestModseq()).isEqualTo(truth.highestModseq()));
    MissedChangesTest.assertSame(listener.view(), truth);
    assertThat(listener.resyncCount()).as("times that all was told again").isZero();
    open.close();
  }

  @Test
  void aLostNoticeWithNothingAfterItIsNoticed() throws Exception {
    Movable movable = new Movable(9);
    ActorRef<Object> there =
        SYSTEMS.there().systemActorOf(movable.behavior(), "silent", Props.empty());
    Listener listener = new Listener();
    OpenMailbox open = open(there, listener, Duration.ofMillis(200));
    there.tell(
        new Do(
            () -> {
              movable.subscribers.clear();
              movable.change(false);
            }));
    Awaitility.await().until(() -> listener.view().highestModseq() == 2);
    open.close();
  }

  @Test
  void aSessionMayHaveTheMailboxLookedAt() throws Exception {
    Movable movable = new Movable(9);
    ActorRef<Object> there =
        SYSTEMS.there().systemActorOf(movable.behavior(), "refreshed", Props.empty());
    Listener listener = new Listener();
    OpenMailbox open = open(there, listener, Duration.ofHours(1));
    changeUnheard(there, movable);
    open.refresh();
    Awaitility.await().until(() -> listener.view().highestModseq() == 2);
    open.close();
  }

  /** A leader change reveals a dead node long before death watch does. */
  @Test
  void aSubscriptionIsRenewedWhenItsMailboxIsLedElsewhere() throws Exception {
    Movable movable = new Movable(1);
    ActorRef<Object> there =
        SYSTEMS.there().systemActorOf(movable.behavior(), "led-elsewhere", Props.empty());
    Listener listener = new Listener();
    OpenMailbox open = open(there, listener, Duration.ofHours(1));
    changeUnheard(there, movable);
    LEAD.followers.forEach(Runnable::run);
    Awaitility.await().until(() -> listener.view().highestModseq() == 2);
    open.close();
    Awaitility.await().until(LEAD.followers::isEmpty);
  }

  @Test
  void aLargeMailboxIsOpenBeforeItsMessagesAreFetched() throws Exception {
    Movable movable = large();
    MailboxView before = movable.view;
    ActorRef<Object> there =
        SYSTEMS.there().systemActorOf(movable.behavior(), "large", Props.empty());
    Listener listener = new Listener();

    OpenMailbox open =
        openUnloaded(
            there, listener, Duration.ofHours(1), () -> CompletableFuture.completedStage(before));

    assertThat(MailboxStatus.of(open.view(), open.recentFrom()))
        .isEqualTo(MailboxStatus.of(before, 2500));
    assertThat(open.view().messages().segments()).filteredOn(s -> s.isLoaded()).hasSize(1);
    for (int i = 0; i < 20; i++) {
      there.tell(new Do(() -> movable.change(false)));
    }
    MailboxView after = await(there, () -> movable.view);
    load(open);
    MissedChangesTest.assertSame(open.view(), before);
    listener.opened(open.view());
    Awaitility.await().until(() -> listener.view().highestModseq() == after.highestModseq());
    MissedChangesTest.assertSame(listener.view(), after);
    open.close();
  }

  @Test
  void ifTheMailboxDiesBeforeItsMessagesAreFetchedTheyComeFromItsSuccessor() throws Exception {
    MailboxView before = large().view;
    MessageTable grown = before.messages().append(List.of(message(5001, 2)));

    OpenMailbox open = openAndStop("succeeded", before.withMessages(grown));

    load(open);
    MissedChangesTest.assertSame(open.view(), before);
    open.close();
  }

  @Test
  void messagesThatTheSuccessorHasChangedAreNotTakenForTheOldOnes() throws Exception {
    MailboxView before = large().view;
    List<MessageTable> changed =
        List.of(
            before.messages().without(UidSet.of(77)),
            before.messages().withFlags(List.of(message(77, 2))));
    for (MessageTable table : changed) {
      OpenMailbox open = openAndStop("changed-" + table.size(), before.withMessages(table));

      assertThatThrownBy(() -> load(open)).hasRootCauseInstanceOf(Refusal.class);
      open.close();
    }
  }

  /** Opens a large mailbox whose actor then stops, with the one that holds the messages. */
  private static OpenMailbox openAndStop(String name, MailboxView successor) throws Exception {
    ActorRef<Object> there = SYSTEMS.there().systemActorOf(large().behavior(), name, Props.empty());
    OpenMailbox open =
        openUnloaded(
            there,
            new Listener(),
            Duration.ofHours(1),
            () -> CompletableFuture.completedStage(successor));
    there.tell(MailboxCommand.Signal.STOP);
    TestProbe.create(SYSTEMS.there()).expectTerminated(there, Duration.ofMinutes(1));
    return open;
  }

  private static Movable large() {
    Movable movable = new Movable(3);
    List<Message> messages =
        LongStream.rangeClosed(1, 5000).mapToObj(uid -> message(uid, 1)).toList();
    movable.view = new MailboxView(ID, 5, 5001, 1, List.of(), MessageTable.of(messages));
    movable.recentFrom = 2500;
    return movable;
  }

  private static Message message(long uid, long modseq) {
    return new Message(uid, uid % 16, modseq, uid, Instant.EPOCH, new ContentId(1, uid));
  }

  /** Changes the mailbox without notifying subscribers. */
  private static void changeUnheard(ActorRef<Object> there, Movable movable) throws Exception {
    await(
        there,
        () -> {
          movable.subscribers.clear();
          movable.change(false);
          return 0L;
        });
  }

  private static OpenMailbox open(ActorRef<Object> there, Listener listener, Duration renewAfter)
      throws Exception {
    OpenMailbox open = openUnloaded(there, listener, renewAfter, CompletableFuture::new);
    load(open);
    listener.opened(open.view());
    return open;
  }

  private static void load(OpenMailbox open) throws Exception {
    open.view().messages().load(UidSet.ALL).toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  private static OpenMailbox openUnloaded(
      ActorRef<Object> there,
      Listener listener,
      Duration renewAfter,
      Supplier<CompletionStage<MailboxView>> currentView)
      throws Exception {
    return MailboxSubscription.open(
            new SessionActors(SYSTEMS.here()),
            () -> SYSTEMS.fromHere(there).narrow(),
            currentView,
            LEAD,
            Mailboxes.Access.READ_ONLY,
            listener::on,
            TIMEOUT,
            renewAfter)
        .toCompletableFuture()
        .get(60, TimeUnit.SECONDS);
  }

  private static <T> T await(ActorRef<Object> there, Supplier<T> what) throws Exception {
    CompletableFuture<T> done = new CompletableFuture<>();
    there.tell(new Do(() -> done.complete(what.get())));
    return done.get(60, TimeUnit.SECONDS);
  }
}
