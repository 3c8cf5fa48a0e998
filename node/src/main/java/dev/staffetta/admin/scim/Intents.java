package dev.staffetta.admin.scim;

import dev.staffetta.async.Stages;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.table.DomainKey;
import dev.staffetta.store.table.Tables;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Records what a request is about to create, so that a retry can tell it from somebody else's. */
final class Intents {
  private Intents() {}

  /** The record stays, for the caller to delete, unless the action has certainly had no effect. */
  static <T> CompletionStage<T> run(
      Tables tables, DomainKey intent, String value, Supplier<CompletionStage<T>> action) {
    return tables
        .transaction()
        .put(ScimTables.INTENTS, intent, value)
        .commit()
        .thenCompose(recorded -> action.get())
        .exceptionallyCompose(
            failure ->
                (isRefused(failure) ? delete(tables, intent) : Stages.done())
                    .thenCompose(done -> CompletableFuture.failedStage(failure)));
  }

  static CompletionStage<Void> delete(Tables tables, DomainKey intent) {
    return tables.transaction().delete(ScimTables.INTENTS, intent).commit();
  }

  private static boolean isRefused(Throwable failure) {
    Throwable cause = Stages.cause(failure);
    return cause instanceof IllegalArgumentException
        || (cause instanceof Refusal refusal && refusal.code() != Refusal.Code.UNAVAILABLE);
  }
}
