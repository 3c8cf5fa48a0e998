package dev.staffetta.ports;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.SpecialUse;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;

/**
 * An account's folder tree: names to mailboxes. A name is Unicode, levels are divided by {@link
 * #DELIMITER}.
 */
public interface Folders {
  /** The hierarchy delimiter (RFC 9051 5.1.1). */
  char DELIMITER = FolderTree.DELIMITER;

  /** The whole tree. An account has few folders, so a pattern is matched by who asks. */
  CompletionStage<FolderTree> tree(AccountId account);

  /** Makes a mailbox, and its missing parents as names without a mailbox (RFC 9051 6.3.4). */
  CompletionStage<MailboxId> create(AccountId account, String name, Optional<SpecialUse> use);

  /**
   * Deletes a mailbox and its messages (RFC 9051 6.3.5); a name with inferiors stays as {@code
   * \Noselect} until the last of them is deleted, or renamed.
   */
  CompletionStage<Void> delete(AccountId account, String name);

  /**
   * Deletes the very folder that a client has seen, and its subscription (RFC 8621 2.5): a mailbox
   * whatever it is called by now, a mere name only as long as it is one.
   *
   * @param mailbox of the name; empty: it had none
   * @param withMessages whether messages in it are deleted too, those that come just now among them
   * @return false: there are some, and all stays as it is
   */
  CompletionStage<Boolean> destroy(
      AccountId account, String name, Optional<MailboxId> mailbox, boolean withMessages);

  /**
   * Renames a mailbox and its inferiors; INBOX's messages move to a new mailbox and INBOX stays
   * (RFC 9051 6.3.6).
   */
  CompletionStage<Void> rename(AccountId account, String from, String to);

  /** Gives two folders, neither of them below the other, each other's name at once. */
  CompletionStage<Void> swapNames(AccountId account, String one, String other);

  /**
   * Says what a folder is for, and where it stands among its siblings (RFC 8621 2). Another one
   * that was for the same is for nothing any more.
   */
  CompletionStage<Void> setUseAndSortOrder(
      AccountId account, String name, Optional<SpecialUse> use, OptionalInt sortOrder);

  /** Adds a name to the subscriptions; it need not exist (RFC 9051 6.3.7). */
  CompletionStage<Void> subscribe(AccountId account, String name);

  /** Takes a name from the subscriptions. */
  CompletionStage<Void> unsubscribe(AccountId account, String name);
}
