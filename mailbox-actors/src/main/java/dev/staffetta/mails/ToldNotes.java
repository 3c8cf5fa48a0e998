package dev.staffetta.mails;

import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.Notes;
import dev.staffetta.store.notes.StoredNotes;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.pubsub.Topic;
import org.apache.pekko.util.ByteString;

/**
 * Account notes whose changes, such as the sending of a delayed message, are broadcast to all
 * nodes. A node that is unreachable at that moment misses the broadcast. Thread-safe.
 */
public final class ToldNotes implements Notes {
  private static final String TOPIC = "notes";

  private final StoredNotes notes;
  private final Map<AccountId, Set<Runnable>> followers = new ConcurrentHashMap<>();
  private final ActorRef<Topic.Command<NoteChanged>> everywhere;

  /** There is one of a node. */
  public ToldNotes(ActorSystem<?> system, StoredNotes notes) {
    this.notes = notes;
    this.everywhere =
        system.systemActorOf(Topic.create(NoteChanged.class, TOPIC), "notes", Props.empty());
    ActorRef<NoteChanged> here =
        system.systemActorOf(
            Behaviors.receive(NoteChanged.class)
                .onMessage(
                    NoteChanged.class,
                    changed -> {
                      followers.getOrDefault(changed.account(), Set.of()).forEach(Runnable::run);
                      return Behaviors.same();
                    })
                .build(),
            "notes-here",
            Props.empty());
    everywhere.tell(Topic.subscribe(here));
  }

  /**
   * Has who follows an account's notes, on whichever node, look again: for what is shown beside
   * them and is no note, such as aliases.
   */
  public static Consumer<AccountId> teller(ActorSystem<?> system) {
    ActorRef<Topic.Command<NoteChanged>> everywhere =
        system.systemActorOf(Topic.create(NoteChanged.class, TOPIC), "beside-notes", Props.empty());
    return account -> everywhere.tell(Topic.publish(new NoteChanged(account)));
  }

  @Override
  public CompletionStage<Optional<ByteString>> read(AccountId account, String name) {
    return notes.read(account, name);
  }

  @Override
  public <R> CompletionStage<R> change(
      AccountId account, String name, Function<Optional<ByteString>, Change<R>> change) {
    return notes
        .change(account, name, change)
        .thenApply(
            answer -> {
              everywhere.tell(Topic.publish(new NoteChanged(account)));
              return answer;
            });
  }

  @Override
  public void whenDue(String name, Function<AccountId, CompletionStage<Void>> look) {
    notes.whenDue(name, look);
  }

  @Override
  public void whileThere(String name, Function<AccountId, Runnable> begin) {
    notes.whileThere(name, begin);
  }

  @Override
  public Runnable follow(AccountId account, Runnable changed) {
    followers.compute(
        account,
        (key, before) -> {
          Set<Runnable> all = before == null ? ConcurrentHashMap.newKeySet() : before;
          all.add(changed);
          return all;
        });
    return () ->
        followers.computeIfPresent(
            account,
            (key, all) -> {
              all.remove(changed);
              return all.isEmpty() ? null : all;
            });
  }
}
