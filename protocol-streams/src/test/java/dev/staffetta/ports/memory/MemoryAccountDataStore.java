package dev.staffetta.ports.memory;

import dev.staffetta.model.AccountId;
import dev.staffetta.ports.accountdata.AccountDataStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;

/** {@link AccountDataStore} in a map; nothing is ever due by itself. */
public final class MemoryAccountDataStore implements AccountDataStore {
  private final Map<String, ByteString> notes = new HashMap<>();
  private final Map<String, Function<AccountId, CompletionStage<Void>>> looks = new HashMap<>();

  /** Of all accounts: to be told once too often does no harm. */
  private final Set<Runnable> followers = ConcurrentHashMap.newKeySet();

  private volatile Duration clockLead = Duration.ZERO;

  @Override
  public synchronized CompletionStage<Optional<ByteString>> read(AccountId account, String name) {
    return CompletableFuture.completedStage(Optional.ofNullable(notes.get(account + " " + name)));
  }

  @Override
  public synchronized <R> CompletionStage<R> change(
      AccountId account, String name, Function<Optional<ByteString>, Change<R>> change) {
    String key = account + " " + name;
    try {
      Change<R> wanted = change.apply(Optional.ofNullable(notes.get(key)));
      wanted.note().ifPresentOrElse(note -> notes.put(key, note), () -> notes.remove(key));
      followers.forEach(Runnable::run);
      return CompletableFuture.completedStage(wanted.answer());
    } catch (RuntimeException e) {
      return CompletableFuture.failedStage(e);
    }
  }

  @Override
  public Duration clockLead() {
    return clockLead;
  }

  /** As if the clock had jumped ahead by this much. */
  public void setClockLead(Duration lead) {
    clockLead = lead;
  }

  @Override
  public synchronized void onDue(String name, Function<AccountId, CompletionStage<Void>> look) {
    looks.put(name, look);
  }

  @Override
  public void runWhilePresent(String name, Function<AccountId, Runnable> begin) {
    // Nothing runs by itself here.
  }

  @Override
  public Runnable subscribe(AccountId account, Runnable changed) {
    followers.add(changed);
    return () -> followers.remove(changed);
  }

  /** Has notes of a name looked at now. */
  public CompletionStage<Void> look(AccountId account, String name) {
    Function<AccountId, CompletionStage<Void>> look;
    synchronized (this) {
      look = looks.get(name);
    }
    return look.apply(account);
  }
}
