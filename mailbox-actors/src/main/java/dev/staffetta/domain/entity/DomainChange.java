package dev.staffetta.domain.entity;

import dev.staffetta.domain.rotation.RotationSchedule;
import dev.staffetta.journal.EntityPartitioner;
import dev.staffetta.journal.KeyChangingEvent;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.ListPolicy;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Suspension;
import dev.staffetta.sharding.StateChange;
import dev.staffetta.store.deleted.UndeleteKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A persisted event of a domain. The format is defined in {@code domain.proto} and must stay
 * readable forever.
 */
public sealed interface DomainChange extends StateChange<DomainState>, KeyChangingEvent {
  /** Keeps the lists of the directory in step. */
  @Override
  default List<KeyChange> keys(String persistenceId) {
    return DirectoryKeys.changes(EntityPartitioner.nameOf(persistenceId), this);
  }

  /**
   * The domain is there, without accounts.
   *
   * @param needsDkimKey whether it gets a DKIM key when one is first needed
   */
  record Created(boolean needsDkimKey) implements DomainChange {
    @Override
    public DomainState applyTo(DomainState state) {
      return state.emptied(true).withNeedForDkimKey(needsDkimKey);
    }
  }

  /** The domain is no more. */
  record Removed() implements DomainChange {
    @Override
    public DomainState applyTo(DomainState state) {
      return state.emptied(false);
    }

    /** Tells the removed accounts of this domain from those of a later one of the same name. */
    @Override
    public List<KeyChange> keys(String persistenceId) {
      List<KeyChange> keys = new ArrayList<>(DomainChange.super.keys(persistenceId));
      keys.add(
          KeyChange.add(UndeleteKeys.domainGeneration(EntityPartitioner.nameOf(persistenceId)), 1));
      return keys;
    }

    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  /**
   * An account has a local part.
   *
   * @param key empty: its address
   * @param replaces its former local part in this domain, whose age it takes; empty: none
   */
  record AccountAdded(String localPart, String key, String replaces) implements DomainChange {
    /** A new account whose key is its address. */
    public AccountAdded(String localPart) {
      this(localPart, "", "");
    }

    @Override
    public DomainState applyTo(DomainState state) {
      return state.withAccounts(
          state
              .withAccount(localPart)
              .accounts()
              .withKey(localPart, key)
              .withAgesSwapped(localPart, replaces));
    }
  }

  record AccountRemoved(String localPart) implements DomainChange {
    @Override
    public DomainState applyTo(DomainState state) {
      return state.withoutAccount(localPart);
    }

    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  /** Mail for an account goes elsewhere, too or instead; replaces what it was. */
  record AccountForwarded(String localPart, AccountForward forward) implements DomainChange {
    @Override
    public DomainState applyTo(DomainState state) {
      return state.withForward(localPart, forward);
    }
  }

  /** Mail for an account is in its mailbox and nowhere else. */
  record ForwardEnded(String localPart) implements DomainChange {
    @Override
    public DomainState applyTo(DomainState state) {
      return state.withoutForward(localPart);
    }

    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  /**
   * Mail for an account is sorted by rules of its own.
   *
   * @param time which it is that it has some: rises
   */
  record FilteringEnabled(String localPart, long time) implements DomainChange {
    @Override
    public DomainState applyTo(DomainState state) {
      return state.withRules(localPart, time);
    }
  }

  /** It has no rules any more. */
  record FilteringDisabled(String localPart) implements DomainChange {
    @Override
    public DomainState applyTo(DomainState state) {
      return state.withoutRules(localPart);
    }

    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  /** Mail for a local part goes elsewhere; replaces what it was. */
  record AliasAdded(String localPart, List<MailAddress> targets, Optional<ListPolicy> list)
      implements DomainChange {
    public AliasAdded {
      targets = List.copyOf(targets);
    }

    /** A plain alias. */
    public AliasAdded(String localPart, List<MailAddress> targets) {
      this(localPart, targets, Optional.empty());
    }

    @Override
    public DomainState applyTo(DomainState state) {
      return state.withAlias(localPart, targets).withList(localPart, list);
    }
  }

  record AliasRemoved(String localPart) implements DomainChange {
    @Override
    public DomainState applyTo(DomainState state) {
      return state.withoutAlias(localPart);
    }

    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  /** Replaces all settings. */
  record SettingsChanged(DomainSettings settings) implements DomainChange {
    @Override
    public DomainState applyTo(DomainState state) {
      return state.withSettings(settings);
    }

    @Override
    public List<KeyChange> keys(String persistenceId) {
      return Stream.concat(
              DomainChange.super.keys(persistenceId).stream(),
              RotationSchedule.onChange(EntityPartitioner.nameOf(persistenceId), settings).stream())
          .toList();
    }

    /** A limit must be changeable when the disk is nearly full. */
    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  /** An account is suspended, or with an empty value resumed. */
  record SuspensionChanged(String localPart, Optional<Suspension> suspension)
      implements DomainChange {
    @Override
    public DomainState applyTo(DomainState state) {
      return state.withAccounts(state.accounts().withSuspension(localPart, suspension));
    }

    /** An account that fills the disk must be stoppable. */
    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  /** A key to sign with. */
  record DkimKeyAdded(DomainDkimKey key) implements DomainChange {
    @Override
    public DomainState applyTo(DomainState state) {
      return state.withDkimKey(key);
    }
  }

  /** This key signs, no other of its algorithm does. */
  record DkimKeyActivated(String selector) implements DomainChange {
    @Override
    public DomainState applyTo(DomainState state) {
      return state.withActiveDkimKey(selector);
    }
  }

  record DkimKeyRemoved(String selector) implements DomainChange {
    @Override
    public DomainState applyTo(DomainState state) {
      return state.withoutDkimKey(selector);
    }

    @Override
    public boolean freesSpace() {
      return true;
    }
  }

  /** The changes written with this one are all of a command that must not be carried out twice. */
  record OperationDone(ContentId operation) implements DomainChange {
    @Override
    public DomainState applyTo(DomainState state) {
      return state.withOperation(operation);
    }

    /** What is written with it says whether there is room. */
    @Override
    public boolean freesSpace() {
      return true;
    }
  }
}
