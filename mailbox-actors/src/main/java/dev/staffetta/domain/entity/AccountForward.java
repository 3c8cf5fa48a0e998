package dev.staffetta.domain.entity;

import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.Aliases;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The forwarding setting of an account.
 *
 * @param targets accounts and aliases here, and addresses elsewhere
 * @param keepsCopy whether it is in the account's mailbox too
 */
public record AccountForward(List<MailAddress> targets, boolean keepsCopy) {
  public AccountForward {
    targets = List.copyOf(targets);
  }

  /** To whom either leads; a copy stays if either leaves one. */
  AccountForward and(AccountForward other) {
    return new AccountForward(union(targets, other.targets), keepsCopy || other.keepsCopy);
  }

  /** The same as an alias: a copy that stays is one that leads back to the account. */
  Aliases.Alias asAliasOf(MailAddress account) {
    return new Aliases.Alias(account, keepsCopy ? union(List.of(account), targets) : targets);
  }

  /** Each once, in their order. */
  static List<MailAddress> union(List<MailAddress> first, List<MailAddress> second) {
    Set<MailAddress> all = new LinkedHashSet<>(first);
    all.addAll(second);
    return List.copyOf(all);
  }
}
