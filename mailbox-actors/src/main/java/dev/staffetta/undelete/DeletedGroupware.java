package dev.staffetta.undelete;

import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.Page;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.groupware.CollectionKind;
import dev.staffetta.ports.groupware.ObjectInfo;
import dev.staffetta.ports.groupware.records.DeletedObjects;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** The deleted address books and contacts, or calendars and events, of an existing account. */
public record DeletedGroupware(DeletedObjects objects, CollectionKind kind)
    implements DeletedItems {

  /**
   * The cursor of the first page. A node of release 0.2.0 refuses it; without a cursor it would
   * ignore the type, and restore mail.
   */
  public static final String START = "g";

  private static final Pattern CURSOR = Pattern.compile(START + "(?:[0-9a-f]{32})?");

  /** Gives ids the length of a message's. */
  private static final String ID_PADDING = "00000000";

  @Override
  public CompletionStage<Page<DeletedItem>> list(
      AccountId account, Selection selection, Optional<String> cursor, int limit) {
    if (limit < 1 || limit > DeletedMail.MAX_LISTED) {
      return CompletableFuture.failedStage(
          new Refusal(
              Refusal.Code.CANNOT, "the limit must be from 1 to " + DeletedMail.MAX_LISTED));
    }
    return Stages.done()
        .thenCompose(start -> objects.list(account, query(selection, cursor)))
        .thenApply(
            slice -> {
              List<DeletedObjects.Item> items = slice.items();
              Optional<String> next =
                  items.size() > limit ? Optional.of(items.get(limit - 1).id()) : slice.next();
              return new Page<>(
                  items.stream().limit(limit).map(this::describe).toList(),
                  next.map(START::concat));
            });
  }

  @Override
  public CompletionStage<DeletedMail.Restored> restore(
      AccountId account, Selection selection, Optional<String> cursor, boolean ignoresQuota) {
    return Stages.done()
        .thenCompose(start -> objects.restore(account, query(selection, cursor), ignoresQuota))
        .thenApply(
            done ->
                new DeletedMail.Restored(
                    done.objects(),
                    done.bytes(),
                    done.collections(),
                    done.overQuota(),
                    List.of(),
                    done.next().map(START::concat)));
  }

  private DeletedObjects.Query query(Selection selection, Optional<String> cursor) {
    if (!CURSOR.matcher(cursor.orElse(START)).matches()) {
      throw new Refusal(Refusal.Code.CANNOT, "the cursor is not one that an earlier page gave");
    }
    return new DeletedObjects.Query(
        selection.ids().stream().map(id -> id.substring(ID_PADDING.length())).toList(),
        item ->
            item.kind() == kind
                && selection.includes(FolderTree.canonical(item.collection()), item.deletedAt()),
        cursor.orElse(START).substring(START.length()));
  }

  private DeletedItem describe(DeletedObjects.Item item) {
    Optional<ObjectInfo> object = item.object();
    String objectType = kind == CollectionKind.ADDRESS_BOOK ? "contact" : "event";
    return new DeletedItem(
        object.isPresent() ? objectType : "folder",
        item.collection(),
        item.deletedAt().toString(),
        item.expiresAt().toString(),
        object.isPresent() ? ID_PADDING + item.id() : "",
        object.map(it -> it.created().toString()).orElse(""),
        object.map(ObjectInfo::sizeInBytes).orElse(0),
        List.of(),
        object.flatMap(it -> it.index().addresses().stream().findFirst()).orElse(""),
        object.map(it -> it.index().title()).orElse(""),
        object.map(it -> it.index().uid()).orElse(""));
  }
}
