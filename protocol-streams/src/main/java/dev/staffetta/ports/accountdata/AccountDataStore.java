package dev.staffetta.ports.accountdata;

import dev.staffetta.model.AccountId;
import dev.staffetta.ports.PendingMoves;
import dev.staffetta.ports.SharedSubscriptions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;

/**
 * Stores small named values per account: data other than mail that the user and their clients have
 * set. The bytes are opaque to the store. An acknowledged change is durable and visible on all
 * nodes.
 */
public interface AccountDataStore {
  /** The name of the note with the push subscriptions: a password change deletes it. */
  String PUSH = "push";

  /** The name of the note with the domains that the account administers. */
  String ADMINISTRATOR = "administrator";

  /** The name of the note that links the account to a user at an OpenID provider. */
  String OIDC = "oidc";

  /** The name of the note that marks an account which a restore from a backup has created. */
  String RESTORE = "restore";

  /** The names of all notes there are: they go with their account. */
  List<String> NAMES =
      List.of(
          ADMINISTRATOR,
          "answers",
          "declared-password",
          "domain-storage-warning",
          "duplicates",
          "identities",
          "identity",
          "metadata",
          OIDC,
          PendingMoves.NOTE_NAME,
          PUSH,
          "quota-warning",
          RESTORE,
          "rules",
          "search",
          "sending-limits",
          SharedSubscriptions.NOTE_NAME,
          "sent-copies",
          "share-notifications",
          "sharing",
          "submissions");

  /** The largest note, in bytes. */
  int MAX_BYTES = 512 * 1024;

  /** What is remembered; empty: nothing. */
  CompletionStage<Optional<ByteString>> read(AccountId account, String name);

  /**
   * Changes a note.
   *
   * @param change from what is there to what is to be there; called again, with what is there then,
   *     when somebody else was quicker
   * @return the answer of the change that was written
   */
  <R> CompletionStage<R> change(
      AccountId account, String name, Function<Optional<ByteString>, Change<R>> change);

  /**
   * Has notes of a name looked at when they are due: on the node that leads the account's
   * partition, again until it succeeds, and perhaps once too often.
   */
  void onDue(String name, Function<AccountId, CompletionStage<Void>> look);

  /** How far this node's clock may be ahead, after a jump; usually zero. */
  Duration clockLead();

  /**
   * Has something run for each account that has a note of a name, on the node that leads the
   * account's partition. It begins some seconds after the note or the lead is there.
   *
   * @param begin gives what ends it
   */
  void runWhilePresent(String name, Function<AccountId, Runnable> begin);

  /**
   * Has something run after each change of an account's notes, whichever node made it, where nodes
   * tell one another. One may be missed while they do not reach each other.
   *
   * @param changed called from any thread; must not block
   * @return what ends it
   */
  Runnable subscribe(AccountId account, Runnable changed);

  /**
   * What becomes of a note.
   *
   * @param note empty: nothing is to be remembered
   * @param due when it is to be looked at; empty: not because of this change
   */
  record Change<R>(Optional<ByteString> note, Optional<Instant> due, R answer) {
    /** It stays as it is. */
    public static <R> Change<R> none(Optional<ByteString> note, R answer) {
      return new Change<>(note, Optional.empty(), answer);
    }
  }
}
