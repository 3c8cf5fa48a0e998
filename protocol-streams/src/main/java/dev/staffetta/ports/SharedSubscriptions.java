package dev.staffetta.ports;

import dev.staffetta.model.Access;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.ports.accountdata.AccountDataCodec;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.accountdata.AccountDataStore.Change;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Which folders of other accounts a user is subscribed to. The folders of a team mailbox are
 * subscribed by default, and a folder that is shared singly is not. The user's choices are kept by
 * folder id, so they follow a rename and are not the owner's.
 */
public final class SharedSubscriptions {
  /** Stores each choice as a line {@code +key/number} or {@code -key/number}. */
  public static final AccountDataCodec<SharedSubscriptions> CODEC =
      AccountDataCodec.lines(AccountDataTypes.SHARED_SUBSCRIPTIONS)
          .map(
              lines -> new SharedSubscriptions(new LinkedHashSet<>(lines)),
              all -> List.copyOf(all.lines));

  /** No choice is made. */
  public static final SharedSubscriptions DEFAULT = new SharedSubscriptions(Set.of());

  /** Beyond this many choices the oldest is forgotten, so deleted folders do not pile up. */
  static final int MAX_CHOICES = 5000;

  /** Oldest first. */
  private final Set<String> lines;

  private SharedSubscriptions(Set<String> lines) {
    this.lines = lines;
  }

  /** A user's subscriptions. It costs a read of the store, so ask only for a user with grants. */
  public static CompletionStage<SharedSubscriptions> read(
      AccountDataStore accountData, AccountId user) {
    return accountData.read(user, CODEC);
  }

  /** Records a choice. The caller checks that the user may see the folder. */
  public static CompletionStage<Boolean> set(
      AccountDataStore accountData, AccountId user, MailboxId folder, boolean isSubscribed) {
    return accountData.change(
        user,
        CODEC,
        before -> {
          Set<String> lines = new LinkedHashSet<>(before.lines);
          lines.removeAll(List.of(line(folder, true), line(folder, false)));
          lines.add(line(folder, isSubscribed));
          if (lines.size() > MAX_CHOICES) {
            lines.remove(lines.iterator().next());
          }
          return Change.to(new SharedSubscriptions(lines), isSubscribed);
        });
  }

  /** Whether the user of an access is subscribed to one of its owner's folders. */
  public boolean isSubscribed(Access access, MailboxId folder) {
    return access.team().isPresent()
        ? !lines.contains(line(folder, false))
        : lines.contains(line(folder, true));
  }

  private static String line(MailboxId folder, boolean isSubscribed) {
    return (isSubscribed ? "+" : "-") + folder.account().key() + "/" + folder.number();
  }
}
