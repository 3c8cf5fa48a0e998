package dev.staffetta.domain.entity;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.domain.account.AccountRenamer;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.ListPolicy;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Suspension;
import dev.staffetta.ports.Aliases;
import dev.staffetta.sharding.ChunkedReply;
import dev.staffetta.sharding.CommandDecision;
import dev.staffetta.sharding.EntityCommand;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.StateQuery;
import dev.staffetta.sharding.StoredEntity;
import dev.staffetta.sharding.TextChunkedReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.actor.typed.ActorRef;

/** A command or query for a domain entity. Local parts are lower-case. */
public sealed interface DomainCommand extends EntityMessage {

  /** A command that may change the domain; answered with whether it did. */
  sealed interface Change
      extends DomainCommand, EntityCommand<DomainState, DomainChange, DomainContext, Boolean> {}

  /**
   * A change that must not be made twice: it has an id, and one that was made is answered so
   * however often it is sent again.
   */
  sealed interface Deduplicated extends Change {
    ContentId operation();

    /** The first time. */
    CommandDecision<DomainChange, Boolean> decideFirst(DomainState state);

    @Override
    default CommandDecision<DomainChange, Boolean> decide(
        DomainState state, DomainContext context) {
      if (state.operations().find(operation()).isPresent()) {
        return CommandDecision.answer(true);
      }
      CommandDecision<DomainChange, Boolean> first = decideFirst(state);
      if (first.changes().isEmpty()) {
        return first;
      }
      List<DomainChange> changes = new ArrayList<>(first.changes());
      changes.add(new DomainChange.OperationDone(operation()));
      return new CommandDecision<>(changes, first.answer());
    }
  }

  /** Makes the domain. */
  record Create(ContentId operation, ActorRef<EntityReply<Boolean>> replyTo)
      implements Deduplicated {
    @Override
    public CommandDecision<DomainChange, Boolean> decideFirst(DomainState state) {
      return DomainDecisions.create(state);
    }
  }

  /** Removes the domain, if it has no accounts. */
  record Remove(ContentId operation, ActorRef<EntityReply<Boolean>> replyTo)
      implements Deduplicated {
    @Override
    public CommandDecision<DomainChange, Boolean> decideFirst(DomainState state) {
      return DomainDecisions.remove(state);
    }
  }

  /**
   * Lists an account.
   *
   * @param key empty: its address
   */
  record AddAccount(String localPart, String key, ActorRef<EntityReply<Boolean>> replyTo)
      implements Change {
    @Override
    public CommandDecision<DomainChange, Boolean> decide(DomainState state, DomainContext context) {
      return DomainDecisions.addAccount(state, this);
    }
  }

  /**
   * Lists an account no more.
   *
   * @param key only if it has this one; empty: whichever
   */
  record RemoveAccount(String localPart, String key, ActorRef<EntityReply<Boolean>> replyTo)
      implements Change {
    @Override
    public CommandDecision<DomainChange, Boolean> decide(DomainState state, DomainContext context) {
      return DomainDecisions.removeAccount(state, this);
    }
  }

  /**
   * Sends mail for a local part elsewhere.
   *
   * @param replaces whether it goes nowhere else
   */
  record AddAlias(
      String localPart,
      List<MailAddress> targets,
      boolean replaces,
      ActorRef<EntityReply<Boolean>> replyTo)
      implements Change {
    @Override
    public CommandDecision<DomainChange, Boolean> decide(DomainState state, DomainContext context) {
      return ForwardDecisions.addAlias(state, this, context);
    }
  }

  /** See {@link Aliases#setListPolicy}. */
  record SetListPolicy(
      String localPart,
      List<MailAddress> targets,
      ListPolicy policy,
      ActorRef<EntityReply<Boolean>> replyTo)
      implements Change {
    @Override
    public CommandDecision<DomainChange, Boolean> decide(DomainState state, DomainContext context) {
      return ForwardDecisions.setListPolicy(state, this, context);
    }
  }

  /** Sends it elsewhere no more. */
  record RemoveAlias(ContentId operation, String localPart, ActorRef<EntityReply<Boolean>> replyTo)
      implements Deduplicated {
    @Override
    public CommandDecision<DomainChange, Boolean> decideFirst(DomainState state) {
      return ForwardDecisions.removeAlias(state, this);
    }
  }

  /** Takes an address out of all aliases and forwards; those that lead nowhere else end. */
  record DropTarget(MailAddress target, ActorRef<EntityReply<Boolean>> replyTo) implements Change {
    @Override
    public CommandDecision<DomainChange, Boolean> decide(DomainState state, DomainContext context) {
      return ForwardDecisions.replaceTarget(state, target, List.of());
    }
  }

  /**
   * Sends mail for an account elsewhere, too or instead.
   *
   * @param replaces whether it goes nowhere else
   */
  record ForwardAccount(
      String localPart,
      AccountForward forward,
      boolean replaces,
      ActorRef<EntityReply<Boolean>> replyTo)
      implements Change {
    @Override
    public CommandDecision<DomainChange, Boolean> decide(DomainState state, DomainContext context) {
      return ForwardDecisions.forward(state, this, context);
    }
  }

  /** Leaves it in the account's mailbox, and sends it nowhere. */
  record EndForward(ContentId operation, String localPart, ActorRef<EntityReply<Boolean>> replyTo)
      implements Deduplicated {
    @Override
    public CommandDecision<DomainChange, Boolean> decideFirst(DomainState state) {
      return ForwardDecisions.endForward(state, this);
    }
  }

  /**
   * Says that an account gets rules for its mail; answered with whether it had none.
   *
   * @param time which it is that it has some: higher than all before
   */
  @JsonTypeName("DomainCommand.BeginRules")
  record EnableFiltering(String localPart, long time, ActorRef<EntityReply<Boolean>> replyTo)
      implements Change {
    @Override
    public CommandDecision<DomainChange, Boolean> decide(DomainState state, DomainContext context) {
      return SieveFlagDecisions.begin(state, localPart, time);
    }
  }

  /** Says that it has none any more, unless it got some after this time. */
  @JsonTypeName("DomainCommand.EndRules")
  record DisableFiltering(String localPart, long time, ActorRef<EntityReply<Boolean>> replyTo)
      implements Change {
    @Override
    public CommandDecision<DomainChange, Boolean> decide(DomainState state, DomainContext context) {
      return SieveFlagDecisions.end(state, localPart, time);
    }
  }

  /** Changes settings; see {@link dev.staffetta.model.DomainSettings#with}. */
  record ChangeSettings(Map<String, String> changes, ActorRef<EntityReply<Boolean>> replyTo)
      implements Change {
    @Override
    public CommandDecision<DomainChange, Boolean> decide(DomainState state, DomainContext context) {
      return SettingsDecisions.change(state, changes);
    }

    /** Without the values, which may be secret. */
    @Override
    public String toString() {
      return "ChangeSettings" + changes.keySet();
    }
  }

  /** Gives a new domain its first DKIM key, unless it has got one meanwhile. */
  record AddInitialDkimKey(DomainDkimKey key, ActorRef<EntityReply<Boolean>> replyTo)
      implements Change {
    @Override
    public CommandDecision<DomainChange, Boolean> decide(DomainState state, DomainContext context) {
      return state.needsDkimKey() ? DkimDecisions.add(state, key) : CommandDecision.answer(false);
    }
  }

  /** Lists a renamed account at its new address; see {@link AccountRenamer}. */
  record ReceiveAccount(
      ContentId operation,
      MailAddress from,
      String localPart,
      AccountEntry entry,
      ActorRef<EntityReply<Boolean>> replyTo)
      implements Deduplicated {
    @Override
    public CommandDecision<DomainChange, Boolean> decideFirst(DomainState state) {
      return IdentityDecisions.receive(state, this);
    }
  }

  /** Replaces an account that another domain has received with an alias. */
  record ReleaseAccount(
      ContentId operation,
      String localPart,
      AccountEntry entry,
      MailAddress to,
      ActorRef<EntityReply<Boolean>> replyTo)
      implements Deduplicated {
    @Override
    public CommandDecision<DomainChange, Boolean> decideFirst(DomainState state) {
      return IdentityDecisions.release(state, this);
    }
  }

  /** Replaces an address in all aliases and forwards. */
  record ReplaceTarget(
      MailAddress target, MailAddress replacement, ActorRef<EntityReply<Boolean>> replyTo)
      implements Change {
    @Override
    public CommandDecision<DomainChange, Boolean> decide(DomainState state, DomainContext context) {
      return ForwardDecisions.replaceTarget(state, target, List.of(replacement));
    }
  }

  /** Suspends an account, or with an empty value resumes it. */
  record SetSuspension(
      String localPart,
      String key,
      Optional<Suspension> suspension,
      boolean isOperator,
      ActorRef<EntityReply<Boolean>> replyTo)
      implements Change {
    @Override
    public CommandDecision<DomainChange, Boolean> decide(DomainState state, DomainContext context) {
      return IdentityDecisions.suspend(state, this);
    }
  }

  /** Adds a domain to this one's alias domains, or takes it off. */
  record ListAliasDomain(String alias, boolean isListed, ActorRef<EntityReply<Boolean>> replyTo)
      implements Change {
    @Override
    public CommandDecision<DomainChange, Boolean> decide(DomainState state, DomainContext context) {
      return AliasDomainDecisions.list(state, alias, isListed);
    }
  }

  /** Makes this domain an alias of another, or with empty text an ordinary one. */
  record SetAliasTarget(String target, ActorRef<EntityReply<Boolean>> replyTo) implements Change {
    @Override
    public CommandDecision<DomainChange, Boolean> decide(DomainState state, DomainContext context) {
      return AliasDomainDecisions.link(state, target);
    }
  }

  /** Takes a key to sign with. */
  record AddDkimKey(ContentId operation, DomainDkimKey key, ActorRef<EntityReply<Boolean>> replyTo)
      implements Deduplicated {
    @Override
    public CommandDecision<DomainChange, Boolean> decideFirst(DomainState state) {
      return DkimDecisions.add(state, key);
    }
  }

  /** Signs with a key from now on. */
  record ActivateDkimKey(String selector, ActorRef<EntityReply<Boolean>> replyTo)
      implements Change {
    @Override
    public CommandDecision<DomainChange, Boolean> decide(DomainState state, DomainContext context) {
      return DkimDecisions.activate(state, selector);
    }
  }

  /** Forgets a key. */
  record RemoveDkimKey(ContentId operation, String selector, ActorRef<EntityReply<Boolean>> replyTo)
      implements Deduplicated {
    @Override
    public CommandDecision<DomainChange, Boolean> decideFirst(DomainState state) {
      return DkimDecisions.remove(state, selector);
    }
  }

  /**
   * A question whose answer must not be older than what was answered to anybody before it.
   *
   * @param <R> what is answered
   */
  sealed interface Read<R> extends DomainCommand, StateQuery<DomainState, DomainContext, R> {}

  /** Who has a local part: as written, without its {@code +detail}, or as postmaster. */
  record Resolve(String localPart, ActorRef<EntityReply<ResolveReply>> replyTo)
      implements Read<ResolveReply> {
    @Override
    public ResolveReply answer(DomainState state, DomainContext context) {
      return new ResolveReply(
          DomainDecisions.resolve(state, localPart, context.postmaster()),
          context.lastChange(),
          state.settings().values());
    }
  }

  /** All that the domain holds for one account. */
  record GetAccountEntry(String localPart, ActorRef<EntityReply<AccountEntry>> replyTo)
      implements Read<AccountEntry> {
    @Override
    public AccountEntry answer(DomainState state, DomainContext context) {
      return IdentityDecisions.entry(state, localPart);
    }
  }

  /**
   * All local parts of accounts, ascending; a key that is not the address follows after a space.
   */
  record ListAccounts(ActorRef<EntityReply<List<String>>> replyTo) implements Read<List<String>> {
    /** The account of an entry of the answer. */
    public static AccountId parse(String entry, String domain) {
      String[] parts = entry.split(" ", 2);
      return new AccountId(parts[0] + "@" + domain, parts.length > 1 ? parts[1] : "");
    }

    @Override
    public List<String> answer(DomainState state, DomainContext context) {
      DomainDecisions.requireExists(state);
      Map<String, String> keys = state.accounts().keys();
      return state.accounts().names().stream()
          .map(name -> keys.containsKey(name) ? name + " " + keys.get(name) : name)
          .toList();
    }

    @Override
    public Optional<ChunkedReply<List<String>>> chunked(List<String> accounts, DomainState state) {
      return Optional.of(new TextChunkedReply(accounts));
    }
  }

  /** Aliases of the domain, ascending. */
  sealed interface AliasQuery extends Read<List<Aliases.Alias>> {
    @Override
    default Optional<ChunkedReply<List<Aliases.Alias>>> chunked(
        List<Aliases.Alias> aliases, DomainState state) {
      return Optional.of(new AliasesChunkedReply(aliases));
    }
  }

  /** All of them. */
  record ListAliases(ActorRef<EntityReply<List<Aliases.Alias>>> replyTo) implements AliasQuery {
    @Override
    public List<Aliases.Alias> answer(DomainState state, DomainContext context) {
      DomainDecisions.requireExists(state);
      return state.aliases().entrySet().stream()
          .map(
              alias ->
                  new Aliases.Alias(
                      new MailAddress(alias.getKey(), state.name()),
                      alias.getValue(),
                      state.list(alias.getKey())))
          .toList();
    }
  }

  /** All accounts whose mail goes elsewhere; one that keeps a copy leads to itself, too. */
  record ListForwards(ActorRef<EntityReply<List<Aliases.Alias>>> replyTo) implements AliasQuery {
    @Override
    public List<Aliases.Alias> answer(DomainState state, DomainContext context) {
      DomainDecisions.requireExists(state);
      return state.accounts().forwards().entrySet().stream()
          .map(
              forward ->
                  forward.getValue().asAliasOf(new MailAddress(forward.getKey(), state.name())))
          .toList();
    }
  }

  /** All keys to sign with. */
  record ListDkimKeys(ActorRef<EntityReply<DomainDkimKeys>> replyTo)
      implements Read<DomainDkimKeys> {
    @Override
    public DomainDkimKeys answer(DomainState state, DomainContext context) {
      DomainDecisions.requireExists(state);
      return new DomainDkimKeys(List.copyOf(state.dkimKeys().values()), state.needsDkimKey());
    }
  }

  /**
   * What the store has of this domain.
   *
   * @param sequenceNumber of the last change; empty: nobody can say
   */
  record StoreChecked(OptionalLong sequenceNumber)
      implements DomainCommand, StoredEntity.StoreCheckResult {}

  /** To itself: time to do what the signal is named for. */
  enum Signal implements DomainCommand, LocalOnly {
    /** Write what has gathered. */
    FLUSH,
    /** Nobody has said anything for long. */
    IDLE,
    /** Leave. */
    STOP
  }
}
