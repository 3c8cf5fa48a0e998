package dev.staffetta.sieve;

import dev.staffetta.model.FlagSet;
import dev.staffetta.model.FolderTree;
import dev.staffetta.sieve.SieveAction.FileInto;
import dev.staffetta.sieve.SieveAction.Keep;
import dev.staffetta.sieve.SieveAction.Redirect;
import dev.staffetta.sieve.SieveAction.Reject;
import dev.staffetta.sieve.SieveAction.Vacation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the actions of one execution, one per destination: a repeated action keeps the position
 * of the first and the arguments of the last (RFC 5228 2.10.3). Not thread-safe.
 */
final class SieveActionCollector {
  /** By what must not be there twice. */
  private final Map<Object, SieveAction> actions = new LinkedHashMap<>();

  private boolean isKeepCancelled;
  private int redirects;

  void keep(Keep keep) throws SieveRuntimeException {
    isKeepCancelled = true;
    add(Keep.class, keep);
  }

  /**
   * @param isCopy whether the mail stays as well (RFC 3894)
   */
  void fileInto(FileInto place, boolean isCopy) throws SieveRuntimeException {
    isKeepCancelled |= !isCopy;
    String mailbox = FolderTree.canonical(place.mailbox());
    if (mailbox.equals("INBOX") && place.use().isEmpty()) {
      add(Keep.class, new Keep(place.flags()));
    } else {
      add(mailbox, place);
    }
  }

  /**
   * @param isCopy whether the mail stays as well (RFC 3894)
   */
  void redirect(Redirect redirect, boolean isCopy) throws SieveRuntimeException {
    isKeepCancelled |= !isCopy;
    if (!actions.containsKey(redirect.address()) && ++redirects > SieveLimits.MAX_REDIRECTS) {
      throw new SieveRuntimeException(
          "the script redirects the message to more than "
              + SieveLimits.MAX_REDIRECTS
              + " addresses");
    }
    add(redirect.address(), redirect);
  }

  void discard() {
    isKeepCancelled = true;
  }

  void reject(Reject reject) throws SieveRuntimeException {
    isKeepCancelled = true;
    if (actions.containsKey(Reject.class)) {
      throw new SieveRuntimeException("the script rejects the message twice");
    }
    add(Reject.class, reject);
  }

  void vacation(Vacation vacation) throws SieveRuntimeException {
    if (actions.containsKey(Vacation.class)) {
      // RFC 5230 4.7.
      throw new SieveRuntimeException("the script runs vacation twice");
    }
    add(Vacation.class, vacation);
  }

  private void add(Object destination, SieveAction action) throws SieveRuntimeException {
    actions.put(destination, action);
    if (actions.size() > SieveLimits.MAX_ACTIONS) {
      throw new SieveRuntimeException(
          "the script performs more than " + SieveLimits.MAX_ACTIONS + " actions on one message");
    }
    if (actions.containsKey(Reject.class) && actions.size() > 1) {
      // RFC 5429 2.4: its sender would believe that nobody has it.
      throw new SieveRuntimeException("the script combines reject with an incompatible action");
    }
  }

  /**
   * All of it, at the end of the run.
   *
   * @param flags of the implicit keep, if there is one
   */
  List<SieveAction> all(FlagSet flags) {
    if (!isKeepCancelled) {
      actions.putIfAbsent(Keep.class, new Keep(flags));
    }
    return List.copyOf(actions.values());
  }
}
