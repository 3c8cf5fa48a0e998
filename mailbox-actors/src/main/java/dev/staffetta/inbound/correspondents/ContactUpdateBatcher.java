package dev.staffetta.inbound.correspondents;

import dev.staffetta.model.AccountId;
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
final class ContactUpdateBatcher {
  /** Marks of one account: more say less than those before them. */
  private static final int MAX_HASHES = ContactsState.MAX_MESSAGE_IDS;

  private static final int MAX_OWNERS = 1_000;

  private final Listener listener;
  private final Executor afterPause;

  /** Of those whom something was told of within the last pause. */
  private final Map<AccountId, PendingUpdate> byOwner = new HashMap<>();

  /** Hears whom an owner wrote to, and which mails he sent or answered, as marks. */
  interface Listener {
    void onContacts(AccountId owner, List<Long> addresses, List<Long> mails);
  }

  /** Guarded by the news that it belongs to. */
  private record PendingUpdate(List<Long> addresses, List<Long> mails) {
    PendingUpdate() {
      this(new ArrayList<>(), new ArrayList<>());
    }

    void add(List<Long> moreAddresses, List<Long> moreMails) {
      if (addresses.size() + mails.size() < MAX_HASHES) {
        addresses.addAll(moreAddresses);
        mails.addAll(moreMails);
      }
    }
  }

  /**
   * @param afterPause carries out what it is given once a pause is over
   */
  ContactUpdateBatcher(Listener listener, Executor afterPause) {
    this.listener = listener;
    this.afterPause = afterPause;
  }

  void addContacts(AccountId owner, List<Long> addresses, List<Long> mails) {
    if (!gathers(owner, addresses, mails)) {
      listener.onContacts(owner, addresses, mails);
    }
  }

  private synchronized boolean gathers(AccountId owner, List<Long> addresses, List<Long> mails) {
    PendingUpdate before = byOwner.get(owner);
    if (before != null) {
      before.add(addresses, mails);
      return true;
    }
    if (byOwner.size() < MAX_OWNERS) {
      gather(owner);
    }
    return false;
  }

  private void gather(AccountId owner) {
    byOwner.put(owner, new PendingUpdate());
    afterPause.execute(() -> tell(owner));
  }

  private void tell(AccountId owner) {
    PendingUpdate gathered = take(owner);
    if (!gathered.addresses().isEmpty() || !gathered.mails().isEmpty()) {
      listener.onContacts(owner, gathered.addresses(), gathered.mails());
    }
  }

  /** What was gathered; if there is something, what follows it gathers again. */
  private synchronized PendingUpdate take(AccountId owner) {
    PendingUpdate gathered = byOwner.remove(owner);
    if (gathered == null) {
      return new PendingUpdate();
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
