package dev.staffetta.admin.scim;

import static dev.staffetta.admin.scim.ScimTables.GROUPS;
import static dev.staffetta.admin.scim.ScimTables.GROUP_NAMES_VERSION;
import static dev.staffetta.admin.scim.ScimTables.MEMBERS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.admin.endpoint.AddressValidator;
import dev.staffetta.admin.endpoint.AdminRequest;
import dev.staffetta.admin.scim.schema.ResourceType;
import dev.staffetta.admin.scim.schema.ScimException;
import dev.staffetta.admin.scim.schema.ScimQuery;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.table.DomainGeneration;
import dev.staffetta.store.table.DomainKey;
import dev.staffetta.store.table.Row;
import dev.staffetta.store.table.Tables;
import dev.staffetta.store.table.Transaction;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A domain's SCIM groups, each of which is a distribution list while it has members. A change first
 * writes the list, and then the group if no other change came between. The loser of a race writes
 * the list again, so concurrent changes all end up in it.
 */
final class ScimGroups implements ScimResources {
  private static final int MAX_MEMBERS = 1000;

  /** A member in a listing: as a tree, and as JSON. */
  private static final long BYTES_PER_MEMBER = 512;

  private final ScimContext context;
  private final Tables tables;
  private final DomainGeneration generation;
  private final AdminRequest request;
  private final ScimUserStore users;

  /** The list that an attempt of this request has written. Set by one stage after the other. */
  private Optional<GroupList> written = Optional.empty();

  /** A group with the ids of its members, and the records that a write requires to be unchanged. */
  private record Group(StoredGroup stored, List<String> members, List<Row<DomainKey, ?>> read) {
    MailAddress address() {
      return AddressValidator.address(stored.address());
    }

    /** Has {@code members} even if empty: Authentik adds none to a group without that attribute. */
    ObjectNode resource() {
      ObjectNode attributes =
          JsonNodeFactory.instance.objectNode().put("displayName", stored.name());
      stored.externalId().ifPresent(id -> attributes.put("externalId", id));
      ArrayNode values = attributes.putArray("members");
      members.forEach(id -> values.addObject().put("value", id));
      return ResourceType.GROUP.represent(
          stored.id(), attributes, stored.createdMillis(), stored.modifiedMillis());
    }
  }

  ScimGroups(ScimContext context, DomainGeneration generation, AdminRequest request) {
    this.context = context;
    this.tables = context.tables();
    this.generation = generation;
    this.request = request;
    this.users = new ScimUserStore(context, generation);
  }

  @Override
  public CompletionStage<Slice> list(int offset, int count) {
    return StoredGroup.all(tables, generation)
        .thenApply(
            all ->
                new Slice(
                    all.size(),
                    all.stream()
                        .skip(offset)
                        .limit(count)
                        .map(ScimGroups::withoutMembers)
                        .toList()));
  }

  @Override
  public List<String> indexedPaths() {
    return List.of("id", "displayName", "externalId");
  }

  @Override
  public CompletionStage<List<ObjectNode>> lookUp(String path, String value) {
    if (path.equals("id")) {
      return tables
          .find(GROUPS, generation.key(value))
          .thenApply(read -> read.map(ScimGroups::withoutMembers).stream().toList());
    }
    return StoredGroup.all(tables, generation)
        .thenApply(
            all ->
                all.stream()
                    .filter(
                        group ->
                            group.name().equalsIgnoreCase(value)
                                || group.externalId().equals(Optional.of(value)))
                    .limit(ScimQuery.MAX_COUNT)
                    .map(ScimGroups::withoutMembers)
                    .toList());
  }

  @Override
  public CompletionStage<List<ObjectNode>> withMembers(List<ObjectNode> groups) {
    return resources(groups.stream().map(group -> group.get("id").asText()));
  }

  @Override
  public CompletionStage<ObjectNode> get(String id) {
    return require(id).thenApply(Group::resource);
  }

  @Override
  public CompletionStage<ObjectNode> create(ObjectNode attributes) {
    MailAddress address =
        ScimNames.groupAddress(attributes.get("displayName").asText(), generation.domain());
    StoredGroup blank =
        new StoredGroup(
            UUID.randomUUID().toString(),
            "",
            Optional.empty(),
            address.toString(),
            0,
            context.nowMillis(),
            0);
    return context
        .directory()
        .findAccount(address)
        .thenCompose(
            account -> {
              if (account.isPresent() || address.localPart().equals("postmaster")) {
                throw taken(address);
              }
              return Tables.retry(() -> apply(new Group(blank, List.of(), List.of()), attributes));
            });
  }

  @Override
  public CompletionStage<ObjectNode> update(String id, UnaryOperator<ObjectNode> change) {
    return Tables.retry(
            () -> require(id).thenCompose(group -> apply(group, change.apply(group.resource()))))
        .exceptionallyCompose(
            failure ->
                (Refusal.of(failure).code() == Refusal.Code.NONEXISTENT && written.isPresent()
                        ? removeIfOrphaned(written.get())
                        : Stages.done())
                    .thenCompose(done -> CompletableFuture.failedStage(failure)));
  }

  @Override
  public CompletionStage<Void> delete(String id) {
    return Tables.retry(
        () ->
            require(id)
                .thenCompose(
                    group -> {
                      request.audit("address", group.address());
                      Transaction batch = tables.transaction();
                      group.read().forEach(entry -> batch.delete(entry));
                      return listOf(group)
                          .thenCompose(
                              list ->
                                  removeList(group, list)
                                      .thenCompose(done -> list.forget(batch).commit()));
                    }));
  }

  /** Drops unknown members: a provider keeps sending the id of an account that was removed here. */
  private CompletionStage<ObjectNode> apply(Group group, ObjectNode attributes) {
    List<String> wanted = attributes.path("members").findValuesAsText("value");
    if (wanted.size() > MAX_MEMBERS) {
      throw ScimException.invalidValue("a group has at most " + MAX_MEMBERS + " members");
    }
    return users.existing(wanted).thenCompose(members -> write(group, attributes, members));
  }

  private CompletionStage<ObjectNode> write(
      Group group, ObjectNode attributes, List<String> members) {
    StoredGroup before = group.stored();
    String name = attributes.get("displayName").asText();
    Optional<String> externalId =
        Optional.ofNullable(attributes.get("externalId")).map(JsonNode::asText);
    request.audit("address", group.address());
    request.audit("members", members.size());
    boolean isSame =
        name.equals(before.name())
            && externalId.equals(before.externalId())
            && members.equals(group.members());
    Transaction batch =
        tables
            .transaction()
            .put(MEMBERS, generation.key(before.id()), members.toArray(String[]::new));
    group.read().forEach(batch::require);
    return (name.equals(before.name()) ? Stages.done() : claimName(group, name, batch))
        .thenCompose(claimed -> addressesOf(members))
        .thenCompose(
            targets ->
                listOf(group)
                    .thenCompose(
                        list -> writeList(group, name, list, targets).thenApply(done -> list)))
        .thenCompose(
            list -> {
              StoredGroup after =
                  new StoredGroup(
                      before.id(),
                      name,
                      externalId,
                      before.address(),
                      before.revision() + 1,
                      before.createdMillis(),
                      isSame ? before.modifiedMillis() : context.nowMillis());
              return list.addTo(batch)
                  .put(GROUPS, generation.key(after.id()), after)
                  .commit()
                  .thenApply(done -> new Group(after, members, List.of()).resource());
            });
  }

  private CompletionStage<Void> claimName(Group group, String name, Transaction batch) {
    return tables
        .read(GROUP_NAMES_VERSION, generation.key(""))
        .thenCompose(
            version -> {
              batch.require(version).add(GROUP_NAMES_VERSION, version.key(), 1);
              return StoredGroup.all(tables, generation);
            })
        .thenAccept(
            all -> {
              List<StoredGroup> others =
                  all.stream().filter(other -> !other.id().equals(group.stored().id())).toList();
              if (others.size() >= StoredGroup.MAX_PER_DOMAIN) {
                throw new Refusal(
                    Refusal.Code.LIMIT,
                    "a domain has at most " + StoredGroup.MAX_PER_DOMAIN + " groups");
              }
              for (StoredGroup other : others) {
                if (other.name().equalsIgnoreCase(name)
                    || other.address().equals(group.stored().address())) {
                  throw new Refusal(
                      Refusal.Code.ALREADYEXISTS,
                      "the group " + other.name() + " (" + other.address() + ") exists already");
                }
              }
            });
  }

  private CompletionStage<List<MailAddress>> addressesOf(List<String> members) {
    return users
        .findByIds(members)
        .thenApply(
            accounts ->
                accounts.stream().flatMap(Optional::stream).map(AccountId::mailAddress).toList());
  }

  private CompletionStage<?> writeList(
      Group group, String name, GroupList list, List<MailAddress> targets) {
    // Whoever can name a group at the provider must not get the mail of an existing alias.
    if (!owns(group, list) && !list.isFree()) {
      // This write fails, and the attempt is repeated, if the group has got its list meanwhile.
      Transaction check = tables.transaction().delete(list.intent());
      group.read().forEach(check::require);
      return check
          .commit()
          .thenRun(
              () -> {
                throw taken(group.address());
              });
    }
    if (targets.isEmpty()) {
      return removeList(group, list);
    }
    written = Optional.of(list);
    return list.write(
        ScimNames.listName(group.stored().name()),
        ScimNames.listName(name),
        targets,
        group.members().isEmpty());
  }

  private CompletionStage<?> removeList(Group group, GroupList list) {
    return owns(group, list) ? list.remove() : Stages.done();
  }

  private boolean owns(Group group, GroupList list) {
    return !group.members().isEmpty() || list.isUnfinished() || written.isPresent();
  }

  /** A change that has lost a race with the group's deletion has written the list again. */
  private CompletionStage<Void> removeIfOrphaned(GroupList list) {
    return StoredGroup.all(tables, generation)
        .thenCompose(
            all ->
                all.stream().anyMatch(group -> group.address().equals(list.address().toString()))
                    ? Stages.done()
                    : list.remove()
                        .thenCompose(done -> list.forget(tables.transaction()).commit()));
  }

  private CompletionStage<GroupList> listOf(Group group) {
    return GroupList.read(context.directory(), tables, generation, group.address());
  }

  private static ObjectNode withoutMembers(StoredGroup group) {
    return new Group(group, List.of(), List.of()).resource();
  }

  private CompletionStage<List<ObjectNode>> resources(Stream<String> ids) {
    return Stages.mapInBatches(
            ids.toList(),
            id -> Refusal.unless(Refusal.Code.NONEXISTENT, get(id).thenApply(this::counted)))
        .thenApply(found -> found.stream().flatMap(Optional::stream).toList());
  }

  private ObjectNode counted(ObjectNode group) {
    request.memory().add(BYTES_PER_MEMBER * group.path("members").size());
    return group;
  }

  private CompletionStage<Group> require(String id) {
    DomainKey key = generation.key(id);
    return tables
        .readTogether(GROUPS.at(key), MEMBERS.at(key))
        .thenCompose(
            read -> {
              StoredGroup stored =
                  read.find(GROUPS, key)
                      .orElseThrow(
                          () -> new Refusal(Refusal.Code.NONEXISTENT, "there is no such group"));
              return users
                  .existing(read.find(MEMBERS, key).map(Arrays::asList).orElse(List.of()))
                  .thenApply(
                      members ->
                          new Group(
                              stored,
                              members,
                              List.of(read.get(GROUPS, key), read.get(MEMBERS, key))));
            });
  }

  private static Refusal taken(MailAddress address) {
    return new Refusal(
        Refusal.Code.ALREADYEXISTS,
        "the address "
            + address
            + " is in use; give the group another name, or set the alias's list name to "
            + GroupList.HANDOVER);
  }
}
