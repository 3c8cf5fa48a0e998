package dev.staffetta.incoming.contacts;

import dev.staffetta.ports.AccountId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Batches updates to accounts' contacts. The first update is passed on at once and those that
 * follow within an interval are passed on together, so that sending many messages does not cost a
 * write each. A node that crashes loses one interval's updates. Thread-safe.
 */
final class RecentNews {
  /** Marks of one account: more say less than those before them. */
  private static final int MOST_MARKS = Contacts.MOST_MAILS;

  private static final int MOST_OWNERS = 1_000;

  private final Listener listener;
  private final Executor afterPause;

  /** Of those whom something was told of within the last pause. */
  private final Map<AccountId, Gathered> byOwner = new HashMap<>();

  /** Hears whom an owner wrote to, and which mails he sent or answered, as marks. */
  interface Listener {
    void met(AccountId owner, List<Long> addresses, List<Long> mails);
  }

  /** Guarded by the news that it belongs to. */
  private record Gathered(List<Long> addresses, List<Long> mails) {
    Gathered() {
      this(new ArrayList<>(), new ArrayList<>());
    }

    void add(List<Long> moreAddresses, List<Long> moreMails) {
      if (addresses.size() + mails.size() < MOST_MARKS) {
        addresses.addAll(moreAddresses);
        mails.addAll(moreMails);
      }
    }
  }

  /**
   * @param afterPause carries out what it is given once a pause is over
   */
  RecentNews(Listener listener, Executor afterPause) {
    this.listener = listener;
    this.afterPause = afterPause;
  }

  void met(AccountId owner, List<Long> addresses, List<Long> mails) {
    if (!gathers(owner, addresses, mails)) {
      listener.met(owner, addresses, mails);
    }
  }

  private synchronized boolean gathers(AccountId owner, List<Long> addresses, List<Long> mails) {
    Gathered before = byOwner.get(owner);
    if (before != null) {
      before.add(addresses, mails);
      return true;
    }
    if (byOwner.size() < MOST_OWNERS) {
      gather(owner);
    }
    return false;
  }

  private void gather(AccountId owner) {
    byOwner.put(owner, new Gathered());
    afterPause.execute(() -> tell(owner));
  }

  private void tell(AccountId owner) {
    Gathered gathered = take(owner);
    if (!gathered.addresses().isEmpty() || !gathered.mails().isEmpty()) {
      listener.met(owner, gathered.addresses(), gathered.mails());
    }
  }

  /** What was gathered; if there is something, what follows it gathers again. */
  private synchronized Gathered take(AccountId owner) {
    Gathered gathered = byOwner.remove(owner);
    if (gathered == null) {
      return new Gathered();
    }
    if (!gathered.addresses().isEmpty() || !gathered.mails().isEmpty()) {
      gather(owner);
    }
    return gathered;
  }

  /** The account is another's from now on. */
  synchronized void forget(AccountId owner) {
    byOwner.remove(owner);
  }
}
