package dev.staffetta.admin.scim;

import static dev.staffetta.admin.scim.ScimTables.USERS;
import static dev.staffetta.admin.scim.ScimTables.USER_INDEX;
import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.account.password.RandomSecret;
import dev.staffetta.admin.scim.schema.ScimQuery;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.store.table.DomainGeneration;
import dev.staffetta.store.table.DomainKey;
import dev.staffetta.store.table.Row;
import dev.staffetta.store.table.Tables;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The ids and attributes of a domain's accounts, and the indexes that lead to them. */
record ScimUserStore(ScimContext context, DomainGeneration generation) {
  /**
   * The components are stored.
   *
   * @param attributes what the provider last wrote; empty if it has only seen the account
   * @param indexes the names of its index records
   */
  record StoredUser(
      String id,
      ObjectNode attributes,
      long createdMillis,
      long modifiedMillis,
      Set<String> indexes) {}

  /** An account's record. It gets its id when a provider first sees it. */
  CompletionStage<Row<DomainKey, StoredUser>> read(AccountId account) {
    Tables tables = context.tables();
    DomainKey key = generation.key(account.key());
    return Tables.retry(
        () ->
            tables
                .read(USERS, key)
                .thenCompose(
                    read ->
                        read.exists()
                            ? completedStage(read)
                            : write(read, JsonNodeFactory.instance.objectNode())
                                .thenCompose(done -> tables.read(USERS, key))));
  }

  CompletionStage<Void> write(Row<DomainKey, StoredUser> read, ObjectNode attributes) {
    long now = context.nowMillis();
    Optional<StoredUser> before = read.value();
    if (before.filter(old -> old.attributes().equals(attributes)).isPresent()) {
      return Stages.done();
    }
    String id = before.map(StoredUser::id).orElseGet(() -> UUID.randomUUID().toString());
    Set<String> indexes = new TreeSet<>(Set.of(indexName("id", id) + id));
    Stream.of("userName", "externalId")
        .filter(attributes::has)
        .forEach(path -> indexes.add(indexName(path, attributes.get(path).asText()) + id));
    attributes
        .path("emails")
        .forEach(
            email -> indexes.add(indexName("emails.value", email.path("value").asText()) + id));
    long created = before.map(StoredUser::createdMillis).orElse(now);
    return context
        .tables()
        .transaction()
        .replace(read, new StoredUser(id, attributes, created, now, indexes))
        .commit();
  }

  /** The accounts whose stored attribute has this value, in any case. */
  CompletionStage<List<AccountId>> find(String path, String value) {
    return context
        .tables()
        .scan(USER_INDEX.startingWith(generation.key(indexName(path, value))), ScimQuery.MAX_COUNT)
        .thenCompose(entries -> Stages.mapInBatches(entries, this::accountOf))
        .thenApply(found -> found.stream().flatMap(Optional::stream).toList());
  }

  /** The account of each id, in order. */
  CompletionStage<List<Optional<AccountId>>> findByIds(List<String> ids) {
    return idEntries(ids).thenCompose(entries -> Stages.mapInBatches(entries, this::accountOf));
  }

  /** The ids whose accounts have not been removed. */
  CompletionStage<List<String>> existing(List<String> ids) {
    return idEntries(ids)
        .thenApply(
            entries ->
                IntStream.range(0, ids.size())
                    .filter(i -> entries.get(i).exists())
                    .mapToObj(ids::get)
                    .toList());
  }

  private CompletionStage<List<Row<DomainKey, String>>> idEntries(List<String> ids) {
    return context
        .tables()
        .readAll(
            USER_INDEX, ids.stream().map(id -> generation.key(indexName("id", id) + id)).toList());
  }

  /** The prefix of the index records of a value. It is hashed, since it may be any text. */
  private static String indexName(String path, String value) {
    return "index/" + path + "/" + RandomSecret.digest(value.toLowerCase(Locale.ROOT)) + "/";
  }

  /** An account that has moved to another domain is out of reach. */
  private CompletionStage<Optional<AccountId>> accountOf(Row<DomainKey, String> index) {
    return index
        .value()
        .map(
            key ->
                context
                    .directory()
                    .withCurrentAddress(AccountId.ofKey(key))
                    .thenApply(
                        account ->
                            Optional.of(account)
                                .filter(found -> found.domain().equals(generation.domain()))))
        .orElseGet(() -> completedStage(Optional.empty()));
  }
}
