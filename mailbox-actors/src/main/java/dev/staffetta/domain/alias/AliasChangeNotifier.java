package dev.staffetta.domain.alias;

import dev.staffetta.domain.entity.AddressResolution;
import dev.staffetta.domain.recipient.RecipientResolver;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reports the accounts that are targets of an alias before or after a change to it. */
public record AliasChangeNotifier(RecipientResolver recipients, Consumer<AccountId> listener) {
  public <T> CompletionStage<T> around(MailAddress alias, Supplier<CompletionStage<T>> change) {
    return targets(alias)
        .thenCompose(
            before ->
                change
                    .get()
                    .thenCompose(
                        answer ->
                            targets(alias)
                                .thenApply(
                                    after -> {
                                      Stream.concat(before.stream(), after.stream())
                                          .distinct()
                                          .forEach(this::notifyOwner);
                                      return answer;
                                    })));
  }

  private void notifyOwner(MailAddress target) {
    recipients.resolve(target).thenAccept(found -> found.owner().ifPresent(listener));
  }

  /** Empty if the lookup fails, which must not fail the change. */
  private CompletionStage<List<MailAddress>> targets(MailAddress alias) {
    return CompletableFuture.completedStage(alias)
        .thenCompose(recipients::resolve)
        .thenApply(
            found ->
                found instanceof AddressResolution.Alias resolved
                    ? resolved.targets()
                    : List.<MailAddress>of())
        .exceptionally(failure -> List.of());
  }
}
