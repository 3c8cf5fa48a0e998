package dev.staffetta.sieve;

import dev.staffetta.ports.FlagSet;
import dev.staffetta.ports.FolderTree;
import dev.staffetta.sieve.Action.FileInto;
import dev.staffetta.sieve.Action.Keep;
import dev.staffetta.sieve.Action.Redirect;
import dev.staffetta.sieve.Action.Reject;
import dev.staffetta.sieve.Action.Vacation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the actions of one execution, one per destination: a repeated action keeps the position
 * of the first and the arguments of the last (RFC 5228 2.10.3). Not thread-safe.
 */
final class Decisions {
  /** By what must not be there twice. */
  private final Map<Object, Action> actions = new LinkedHashMap<>();

  private boolean isKeepCancelled;
  private int redirects;

  void keep(Keep keep) throws RunFault {
    isKeepCancelled = true;
    add(Keep.class, keep);
  }

  /**
   * @param isCopy whether the mail stays as well (RFC 3894)
   */
  void fileInto(FileInto place, boolean isCopy) throws RunFault {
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
  void redirect(Redirect redirect, boolean isCopy) throws RunFault {
    isKeepCancelled |= !isCopy;
    if (!actions.containsKey(redirect.address()) && ++redirects > SieveLimits.REDIRECTS) {
      throw new RunFault(
          "the script sends a mail to more than " + SieveLimits.REDIRECTS + " addresses");
    }
    add(redirect.address(), redirect);
  }

  void discard() {
    isKeepCancelled = true;
  }

  void reject(Reject reject) throws RunFault {
    isKeepCancelled = true;
    if (actions.containsKey(Reject.class)) {
      throw new RunFault("the script rejects a mail twice");
    }
    add(Reject.class, reject);
  }

  void vacation(Vacation vacation) throws RunFault {
    if (actions.containsKey(Vacation.class)) {
      // RFC 5230 4.7.
      throw new RunFault("the script answers a mail twice");
    }
    add(Vacation.class, vacation);
  }

  private void add(Object destination, Action action) throws RunFault {
    actions.put(destination, action);
    if (actions.size() > SieveLimits.ACTIONS) {
      throw new RunFault(
          "the script does more than " + SieveLimits.ACTIONS + " things with a mail");
    }
    if (actions.containsKey(Reject.class) && actions.size() > 1) {
      // RFC 5429 2.4: its sender would believe that nobody has it.
      throw new RunFault("the script rejects a mail and does something else with it as well");
    }
  }

  /**
   * All of it, at the end of the run.
   *
   * @param flags of the implicit keep, if there is one
   */
  List<Action> all(FlagSet flags) {
    if (!isKeepCancelled) {
      actions.putIfAbsent(Keep.class, new Keep(flags));
    }
    return List.copyOf(actions.values());
  }
}
