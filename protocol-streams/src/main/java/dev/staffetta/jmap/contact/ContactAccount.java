package dev.staffetta.jmap.contact;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import dev.staffetta.async.Stages;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapIds;
import dev.staffetta.jmap.JmapMethodException;
import dev.staffetta.model.Access;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.groupware.CollectionKind;
import dev.staffetta.ports.groupware.Edit;
import dev.staffetta.ports.groupware.Groupware;
import dev.staffetta.ports.groupware.Selection;
import dev.staffetta.ports.groupware.StoredObject;
import dev.staffetta.ports.groupware.VisibleCollection;
import dev.staffetta.ports.groupware.VisibleHome;
import dev.staffetta.ports.groupware.WriteOptions;
import dev.staffetta.ports.groupware.WriteResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The address books of one account as a user sees them, read at the start of a call. */
public record ContactAccount(Groupware groupware, AccountId user, VisibleHome home) {
  /** Parses, converts and searches cards, which must not delay actors. Starts threads on demand. */
  public static final Executor WORKERS =
      Executors.newFixedThreadPool(
          Math.max(2, Runtime.getRuntime().availableProcessors() / 2),
          new ThreadFactoryBuilder().setDaemon(true).setNameFormat("contacts-%d").build());

  static final CollectionKind KIND = CollectionKind.ADDRESS_BOOK;

  /** The accounts that have contacts for a user, their own first; none if their domain has none. */
  public static CompletionStage<List<AccountId>> owners(Groupware groupware, AccountId user) {
    return groupware
        .enabledKinds(user)
        .thenCompose(
            kinds ->
                kinds.contains(KIND)
                    ? groupware
                        .owners(user, KIND)
                        .thenApply(
                            others -> Stream.concat(Stream.of(user), others.stream()).toList())
                    : completedFuture(List.of()));
  }

  /** Empty if the user sees no address book in an account with this JMAP id. */
  public static CompletionStage<Optional<ContactAccount>> find(
      Groupware groupware, AccountId user, String accountId) {
    return (accountId.equals(JmapIds.of(user))
            ? completedFuture(List.of(user))
            : groupware.owners(user, KIND))
        .thenCompose(
            owners ->
                owners.stream()
                    .filter(owner -> JmapIds.of(owner).equals(accountId))
                    .findFirst()
                    .map(owner -> open(groupware, user, owner))
                    .orElseGet(() -> completedFuture(Optional.empty())));
  }

  static CompletionStage<Optional<ContactAccount>> open(
      Groupware groupware, AccountId user, AccountId owner) {
    return Refusal.unless(Refusal.Code.NONEXISTENT, groupware.home(user, owner))
        .thenApply(
            found ->
                found
                    .filter(home -> !home.ofKind(KIND).isEmpty())
                    .map(home -> new ContactAccount(groupware, user, home)));
  }

  /** Fails with an error whose type begins with {@code role}: "account" or "fromAccount". */
  static CompletionStage<ContactAccount> require(
      JmapCallContext context, String accountId, String role) {
    return find(context.unrestrictedPorts().groupware(), context.user(), accountId)
        .thenCompose(
            found ->
                found.isPresent()
                    ? completedFuture(found.get())
                    : context
                        .inAccount(accountId)
                        .<ContactAccount>thenApply(
                            mail -> {
                              throw mail.isPresent()
                                  ? new JmapMethodException(
                                      role + "NotSupportedByMethod",
                                      "this account has no contacts for this user")
                                  : new JmapMethodException(
                                      role + "NotFound", "no such account for this user");
                            }));
  }

  public AccountId owner() {
    return home.owner();
  }

  public List<VisibleCollection> books() {
    return home.ofKind(KIND);
  }

  public Optional<VisibleCollection> book(String id) {
    return books().stream()
        .filter(book -> ContactIds.ofBook(book.id().number()).equals(id))
        .findFirst();
  }

  /** The state of ContactCard. */
  public String state() {
    return home.token(KIND).toString();
  }

  public CompletionStage<Optional<StoredObject>> card(String id) {
    List<StoredObject> found = new ArrayList<>();
    return readEach(new Selection.WithIds(ContactIds.parseCard(id).stream().toList()), found::add)
        .thenApply(done -> found.stream().findFirst());
  }

  /** Passes on the selected cards, on {@link #WORKERS}, with one slice in memory at a time. */
  CompletionStage<Void> readEach(Selection selection, Consumer<StoredObject> consumer) {
    if (selection.equals(new Selection.WithIds(List.of()))) {
      return Stages.done();
    }
    Set<Long> numbers =
        books().stream().map(book -> book.id().number()).collect(Collectors.toSet());
    return Stages.repeat(
        "",
        cursor ->
            groupware
                .read(user, owner(), selection, cursor)
                .thenApplyAsync(
                    slice -> {
                      // Events have ids from the same sequence.
                      slice.items().stream()
                          .filter(object -> numbers.contains(object.info().collection()))
                          .forEach(consumer);
                      return slice.next();
                    },
                    WORKERS));
  }

  CompletionStage<WriteResult> write(List<Edit> edits) {
    return groupware.write(user, owner(), edits, WriteOptions.DEFAULT);
  }

  CompletionStage<ContactAccount> reload() {
    return groupware.home(user, owner()).thenApply(now -> new ContactAccount(groupware, user, now));
  }

  /** The context of a call in this account, in which the user may have no access to mail. */
  JmapCallContext enter(JmapCallContext context) {
    return context.account().equals(owner()) ? context : context.with(Access.none(owner(), user));
  }
}
