package dev.staffetta.ports;

import dev.staffetta.model.Access;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.accountdata.AccountDataStore;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/**
 * Which folders of other accounts a user is subscribed to. The folders of a team mailbox are
 * subscribed by default, and a folder that is shared singly is not. The user's choices are kept in
 * an account note by folder id, so they follow a rename and are not the owner's.
 */
public final class SharedSubscriptions {
  /** The name of the note, which has a line {@code +key/number} or {@code -key/number} a choice. */
  public static final String NOTE_NAME = "shared-subscriptions";

  /** No choice is made. */
  public static final SharedSubscriptions DEFAULT = new SharedSubscriptions(Set.of());

  /** Beyond this many choices the oldest is forgotten, so deleted folders do not pile up. */
  static final int MAX_CHOICES = 5000;

  /** Oldest first. */
  private final Set<String> lines;

  private SharedSubscriptions(Set<String> lines) {
    this.lines = lines;
  }

  /** Those of a note. */
  public static SharedSubscriptions of(Optional<ByteString> note) {
    return new SharedSubscriptions(parse(note));
  }

  /** A user's subscriptions. It costs a read of the store, so ask only for a user with grants. */
  public static CompletionStage<SharedSubscriptions> read(AccountDataStore accountData, AccountId user) {
    return accountData.read(user, NOTE_NAME).thenApply(SharedSubscriptions::of);
  }

  /** Records a choice. The caller checks that the user may see the folder. */
  public static CompletionStage<Boolean> set(
      AccountDataStore accountData, AccountId user, MailboxId folder, boolean isSubscribed) {
    return accountData.change(
        user,
        NOTE_NAME,
        note -> {
          Set<String> lines = parse(note);
          lines.removeAll(List.of(line(folder, true), line(folder, false)));
          lines.add(line(folder, isSubscribed));
          if (lines.size() > MAX_CHOICES) {
            lines.remove(lines.iterator().next());
          }
          ByteString changed = ByteString.fromString(String.join("\n", lines));
          if (changed.size() > AccountDataStore.MAX_BYTES) {
            throw new Refusal(Refusal.Code.LIMIT, "too many subscriptions to shared folders");
          }
          return AccountDataStore.Change.none(Optional.of(changed), isSubscribed);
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

  private static Set<String> parse(Optional<ByteString> note) {
    return new LinkedHashSet<>(note.map(ByteString::utf8String).orElse("").lines().toList());
  }
}
