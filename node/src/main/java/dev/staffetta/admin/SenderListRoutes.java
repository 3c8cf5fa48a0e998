package dev.staffetta.admin;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.SenderLists;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.SenderListStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.server.Route;

/** Admin API routes for accounts' allow and block lists. */
final class SenderListRoutes extends AdminDirectives {
  private final Directory directory;
  private final SenderListStore store;

  SenderListRoutes(Directory directory, SenderListStore store) {
    this.directory = directory;
    this.store = store;
  }

  Route route() {
    return pathPrefix(
        "accounts", () -> pathPrefix(account -> pathPrefix("senders", () -> senders(account))));
  }

  private Route senders(String account) {
    return concat(
        pathEnd(() -> get(() -> respond(() -> show(account)))),
        path(
            entry ->
                concat(
                    put(() -> body(ListBody.class, body -> set(account, entry, body.listing()))),
                    delete(
                        () -> change(() -> set(account, entry, SenderLists.Listing.UNLISTED))))));
  }

  private CompletionStage<Lists> show(String account) {
    return existing(account)
        .thenCompose(store::lists)
        .thenApply(lists -> new Lists(lists.allowed(), lists.blocked()));
  }

  private CompletionStage<Void> set(String account, String entry, SenderLists.Listing listing) {
    return existing(account)
        .thenCompose(id -> store.change(id, lists -> with(lists, entry, listing)))
        .thenAccept(lists -> {});
  }

  private static SenderLists with(SenderLists lists, String entry, SenderLists.Listing listing) {
    SenderLists changed = lists.with(entry, listing);
    if (listing == SenderLists.Listing.UNLISTED && changed.equals(lists)) {
      throw new Refusal(Refusal.Code.NONEXISTENT, "'" + entry + "' is on neither list");
    }
    return changed;
  }

  /** The store does not know which accounts exist; the quota lookup fails for one that does not. */
  private CompletionStage<AccountId> existing(String written) {
    AccountId account = AddressValidator.account(written);
    return directory.quota(account).thenApply(quota -> account);
  }

  /** The request body that names the list for an entry. */
  record ListBody(Optional<String> list) {
    SenderLists.Listing listing() {
      return switch (list.orElse("")) {
        case "allowed" -> SenderLists.Listing.ALLOWED;
        case "blocked" -> SenderLists.Listing.BLOCKED;
        default -> throw new IllegalArgumentException("'list' must be \"allowed\" or \"blocked\"");
      };
    }
  }

  /** The lists as the API shows them. */
  record Lists(List<String> allowed, List<String> blocked) {}
}
