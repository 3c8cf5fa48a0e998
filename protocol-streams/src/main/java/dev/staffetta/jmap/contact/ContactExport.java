package dev.staffetta.jmap.contact;

import com.google.common.collect.Lists;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.groupware.GroupwareLimits;
import dev.staffetta.ports.groupware.Selection;
import dev.staffetta.vcard.GroupMembers;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** Selects the cards of an export that spans the address books which a user sees in an account. */
public final class ContactExport {
  private ContactExport() {}

  public static List<Selection> all(ContactAccount account) {
    return Lists.transform(account.books(), book -> new Selection.All(book.id().number()));
  }

  /** The group's own card and its members, so that an import brings back the group. */
  public static CompletionStage<List<Selection>> group(ContactAccount account, String id) {
    return select(
        account,
        rows -> {
          ContactRow group =
              rows.stream()
                  .filter(row -> ContactIds.ofCard(row.id()).equals(id))
                  .findFirst()
                  .orElseThrow(() -> new Refusal(Refusal.Code.NONEXISTENT, "no such group"));
          return row ->
              row.id() == group.id()
                  || group.members().contains(GroupMembers.withoutUrn(row.uid()));
        });
  }

  public static CompletionStage<List<Selection>> label(ContactAccount account, String label) {
    return select(account, rows -> row -> row.keywords().contains(label));
  }

  private static CompletionStage<List<Selection>> select(
      ContactAccount account, Function<List<ContactRow>, Predicate<ContactRow>> filter) {
    return ContactRowCache.rowsOf(account)
        .thenApplyAsync(
            rows ->
                Lists.transform(
                    Lists.partition(
                        rows.stream()
                            .filter(filter.apply(rows))
                            .map(ContactRow::id)
                            .distinct()
                            .toList(),
                        GroupwareLimits.SLICE_OBJECTS),
                    Selection.WithIds::new),
            ContactAccount.WORKERS);
  }
}
