package dev.staffetta.admin.scim;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.account.password.RandomSecret;
import dev.staffetta.admin.endpoint.AdminRequest;
import dev.staffetta.admin.scim.ScimUserStore.StoredUser;
import dev.staffetta.admin.scim.schema.ResourceType;
import dev.staffetta.admin.scim.schema.ScimException;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.Suspension;
import dev.staffetta.model.Suspension.Party;
import dev.staffetta.ports.DirectoryListing;
import dev.staffetta.ports.Suspensions;
import dev.staffetta.ports.groupware.Slice;
import dev.staffetta.store.table.DomainGeneration;
import dev.staffetta.store.table.DomainKey;
import dev.staffetta.store.table.Row;
import dev.staffetta.store.table.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A domain's accounts as SCIM users. A change is applied to the account, a suspension first, and
 * stored last, so that a provider's retry completes one that was interrupted.
 */
final class ScimUsers implements ScimResources {
  private static final int MAX_USER_LENGTH = 8192;

  private final ScimContext context;
  private final AdminRequest request;
  private final ScimUserStore users;
  private final String domain;

  private record User(
      AccountId account,
      Row<DomainKey, StoredUser> entry,
      String name,
      Optional<Suspension> suspension) {
    StoredUser stored() {
      return entry.value().orElseThrow(ScimUsers::notFound);
    }

    Optional<Suspension.Entry> suspensionBy(Party party) {
      return suspension.flatMap(found -> found.entryOf(party));
    }

    /** Whether release 0.3.0, which stores no party, has suspended the account for the provider. */
    boolean hasUnclaimedSuspension() {
      return !isActive(stored().attributes())
          && suspensionBy(Party.UNKNOWN).isPresent()
          && suspensionBy(Party.SCIM).isEmpty();
    }

    ObjectNode attributes() {
      ObjectNode attributes = stored().attributes();
      if (attributes.isEmpty()) {
        attributes
            .put("userName", account.address())
            .putArray("emails")
            .addObject()
            .put("value", account.address())
            .put("type", "work")
            .put("primary", true);
        if (!name.isEmpty()) {
          attributes.put("displayName", name);
        }
      }
      // A provider that saw an administrator's suspension would lift it, or not send its own.
      return attributes.put(
          "active", suspensionBy(Party.SCIM).isEmpty() && !hasUnclaimedSuspension());
    }

    ObjectNode resource() {
      StoredUser stored = stored();
      return ResourceType.USER.represent(
          stored.id(), attributes(), stored.createdMillis(), stored.modifiedMillis());
    }
  }

  ScimUsers(ScimContext context, DomainGeneration generation, AdminRequest request) {
    this.context = context;
    this.request = request;
    this.users = new ScimUserStore(context, generation);
    this.domain = generation.domain();
  }

  @Override
  public CompletionStage<Slice> list(int offset, int count) {
    List<AccountId> page = new ArrayList<>();
    return DirectoryListing.all(
            DirectoryListing.Query.ALL.withDomain(domain), context.directory().listing()::accounts)
        .runFold(
            0,
            (position, account) -> {
              if (position >= offset && page.size() < count) {
                page.add(account);
              }
              return position + 1;
            },
            request.materializer())
        .thenCompose(total -> resources(page).thenApply(found -> new Slice(total, found)));
  }

  @Override
  public List<String> indexedPaths() {
    return List.of("id", "userName", "externalId", "emails.value");
  }

  @Override
  public CompletionStage<List<ObjectNode>> lookUp(String path, String value) {
    CompletionStage<Optional<AccountId>> atAddress =
        ScimNames.addressIn(value, domain)
            .map(context.directory()::findAccount)
            .orElseGet(() -> completedStage(Optional.empty()));
    return users
        .find(path, value)
        .thenCombine(
            atAddress,
            (indexed, found) -> Stream.concat(indexed.stream(), found.stream()).distinct().toList())
        .thenCompose(this::resources);
  }

  @Override
  public CompletionStage<ObjectNode> get(String id) {
    return require(id).thenApply(User::resource);
  }

  @Override
  public CompletionStage<ObjectNode> create(ObjectNode attributes) {
    validate(attributes);
    MailAddress address = ScimNames.userAddress(attributes, domain);
    requireNotPostmaster(address);
    DomainKey intent = users.generation().key("user/" + address);
    String userName = attributes.get("userName").asText();
    return context
        .directory()
        .findAccount(address)
        .thenCompose(
            found ->
                found.isPresent()
                    ? resumeCreation(found.get(), intent, attributes)
                    : requireFreeUserName(attributes, Optional.empty())
                        .thenCompose(
                            free ->
                                Intents.run(
                                    context.tables(), intent, userName, () -> addAccount(address)))
                        .thenCompose(this::load))
        .thenCompose(user -> apply(user, attributes))
        .thenCompose(
            created -> Intents.delete(context.tables(), intent).thenApply(done -> created));
  }

  @Override
  public CompletionStage<Void> deactivate(String id) {
    return Tables.retry(() -> require(id).thenCompose(this::suspend)).thenAccept(user -> {});
  }

  @Override
  public CompletionStage<ObjectNode> update(String id, UnaryOperator<ObjectNode> change) {
    return Tables.retry(
        () ->
            require(id)
                .thenCompose(
                    user -> {
                      ObjectNode after = change.apply(user.attributes());
                      return (isActive(after) ? completedStage(user) : suspend(user))
                          .thenCompose(current -> replace(current, after));
                    }));
  }

  @Override
  public CompletionStage<Void> delete(String id) {
    return require(id)
        .thenApply(ScimUsers::requireProvisioned)
        .thenCompose(
            user ->
                authorize(user)
                    // Removal deletes the id first, so a retry may find nothing to remove.
                    .thenCompose(allowed -> setActive(user.account(), false))
                    .thenRun(
                        () ->
                            requireNotSuspendedByOperator(user, "remove", Suspension::barsRemoval))
                    .thenCompose(suspended -> context.directory().removeAccount(user.account())));
  }

  /** Refuses any account but one that an interrupted request has added for this user. */
  private CompletionStage<User> resumeCreation(
      AccountId account, DomainKey intent, ObjectNode attributes) {
    return context
        .tables()
        .find(ScimTables.INTENTS, intent)
        .thenCompose(
            read -> {
              if (!read.equals(Optional.of(attributes.get("userName").asText()))) {
                throw new Refusal(
                    Refusal.Code.ALREADYEXISTS,
                    "the account " + account.address() + " exists already");
              }
              return load(account);
            })
        .thenCompose(
            user ->
                requireFreeUserName(attributes, Optional.of(user.stored().id()))
                    .thenApply(free -> user));
  }

  private CompletionStage<User> suspend(User user) {
    if (!isActive(user.attributes())) {
      return claimSuspension(user);
    }
    return authorize(user)
        .thenCompose(allowed -> setActive(user.account(), false))
        .thenCompose(done -> users.write(user.entry(), user.attributes().put("active", false)))
        .thenCompose(done -> load(user.account()));
  }

  /**
   * Makes a suspension from release 0.3.0 the provider's. One that defers mail is an
   * administrator's. Until the upgrade is finalized, adding the entry changes nothing.
   */
  private CompletionStage<User> claimSuspension(User user) {
    if (!user.hasUnclaimedSuspension() || user.suspension().orElseThrow().defersMail()) {
      return completedStage(user);
    }
    return authorize(user)
        .thenCompose(allowed -> setActive(user.account(), false))
        .thenCompose(done -> load(user.account()))
        .thenCompose(
            current ->
                current.suspensionBy(Party.SCIM).isEmpty()
                    ? completedStage(false)
                    : context.identities().suspensions().resume(user.account(), Party.UNKNOWN))
        .thenCompose(done -> load(user.account()));
  }

  private CompletionStage<ObjectNode> replace(User user, ObjectNode after) {
    validate(after);
    boolean isSameName = after.get("userName").equals(user.attributes().get("userName"));
    return (isSameName
            ? Stages.done()
            : requireFreeUserName(after, Optional.of(user.stored().id())))
        .thenCompose(free -> apply(user, after));
  }

  /** Nobody knows its password. */
  private CompletionStage<AccountId> addAccount(MailAddress address) {
    return context
        .directory()
        .addAccountWithFastHash(new AccountId(address.toString()), RandomSecret.token())
        .thenCompose(added -> context.directory().requireAccount(address));
  }

  /** Only what the provider changes is applied, so a rename in the console lasts until then. */
  private CompletionStage<ObjectNode> apply(User user, ObjectNode after) {
    ObjectNode before = user.attributes();
    after.putIfAbsent("active", before.get("active"));
    boolean togglesActive = isActive(after) != isActive(before);

    String name = ScimNames.displayName(after);
    return authorize(user)
        .thenCompose(
            allowed ->
                ScimNames.hasSameAddress(before, after, domain)
                    ? completedStage(user.account())
                    : rename(user, ScimNames.userAddress(after, domain)))
        .thenCompose(
            account ->
                (togglesActive ? setActive(account, isActive(after)) : completedStage(false))
                    .thenCompose(
                        done ->
                            name.equals(ScimNames.displayName(before))
                                ? completedStage(false)
                                : context.names().set(account, name))
                    .thenCompose(done -> users.write(user.entry(), after))
                    .thenCompose(done -> load(account)))
        .thenApply(User::resource);
  }

  private CompletionStage<Void> authorize(User user) {
    request.auditAccount(user.account());
    return request.requireAuthorityOver(user.account());
  }

  private void requireNotSuspendedByOperator(
      User user, String action, Predicate<Suspension> forbids) {
    if (user.suspension().filter(forbids).isPresent()) {
      request.requireOperator(action + " an account that an operator has suspended");
    }
  }

  private CompletionStage<AccountId> rename(User user, MailAddress to) {
    request.audit("to", to);
    if (!to.equals(user.account().mailAddress())) {
      requireNotPostmaster(to);
      requireNotSuspendedByOperator(user, "rename", Suspension::isByOperator);
    }
    return context.identities().renames().rename(user.account(), to);
  }

  /** Users can often choose their own name at the provider. */
  private static void requireNotPostmaster(MailAddress address) {
    if (address.localPart().equals("postmaster")) {
      throw new Refusal(
          Refusal.Code.ALREADYEXISTS,
          "the address " + address + " is reserved; give the user another one");
    }
  }

  private CompletionStage<Boolean> setActive(AccountId account, boolean isActive) {
    request.audit("active", isActive);
    Suspensions suspensions = context.identities().suspensions();
    return isActive
        ? suspensions.resume(account, Party.SCIM)
        : suspensions.suspend(account, Suspension.by(Party.SCIM, false));
  }

  private CompletionStage<Void> requireFreeUserName(ObjectNode attributes, Optional<String> ownId) {
    String userName = attributes.get("userName").asText();
    return lookUp("userName", userName)
        .thenAccept(
            found -> {
              if (found.stream()
                  .anyMatch(
                      other ->
                          other.get("userName").asText().equalsIgnoreCase(userName)
                              && !ownId.equals(Optional.of(other.get("id").asText())))) {
                throw new Refusal(
                    Refusal.Code.ALREADYEXISTS, "the user " + userName + " exists already");
              }
            });
  }

  private CompletionStage<User> require(String id) {
    return users
        .findByIds(List.of(id))
        .thenCompose(found -> load(found.get(0).orElseThrow(ScimUsers::notFound)));
  }

  /** Leaves out an account that is removed meanwhile. */
  private CompletionStage<List<ObjectNode>> resources(List<AccountId> accounts) {
    return Stages.mapInBatches(
            accounts,
            account ->
                Refusal.unless(Refusal.Code.NONEXISTENT, load(account).thenApply(User::resource)))
        .thenApply(found -> found.stream().flatMap(Optional::stream).toList());
  }

  private CompletionStage<User> load(AccountId account) {
    return context
        .identities()
        .suspensions()
        .of(account)
        .thenCompose(
            suspension ->
                users
                    .read(account)
                    .thenCombine(
                        context.names().of(account),
                        (entry, name) -> new User(account, entry, name, suspension)));
  }

  /** Authentik deletes listed accounts that match users outside its application. */
  private static User requireProvisioned(User user) {
    if (user.stored().attributes().isEmpty()) {
      throw new Refusal(
          Refusal.Code.NOPERM,
          "the provider has never written this account; remove it in the console");
    }
    return user;
  }

  private static void validate(ObjectNode attributes) {
    if (attributes.toString().length() > MAX_USER_LENGTH) {
      throw ScimException.invalidValue(
          "a user's attributes have at most " + MAX_USER_LENGTH + " characters");
    }
    ScimNames.displayName(attributes);
  }

  private static boolean isActive(ObjectNode attributes) {
    return attributes.path("active").asBoolean(true);
  }

  private static Refusal notFound() {
    return new Refusal(Refusal.Code.NONEXISTENT, "there is no such user");
  }
}
