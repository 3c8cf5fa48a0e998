package dev.staffetta.domain.entity;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.domain.recipient.RecipientResolver;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Suspension;
import java.util.List;
import java.util.Optional;

/** The result of looking up a local part in a domain. */
@JsonTypeName("Resolution")
public sealed interface AddressResolution {

  /** Whether senders are to try again later, because of a suspension. */
  default boolean defersMail() {
    return this instanceof Account found
        ? found.suspension().filter(Suspension::defersMail).isPresent()
        : this instanceof Alias alias && alias.isDeferred();
  }

  /** The account that has the address, whether or not it forwards its mail. */
  default Optional<AccountId> owner() {
    if (this instanceof Forwarded forwarded) {
      return Optional.of(forwarded.account());
    }
    return this instanceof Account found ? Optional.of(found.account()) : Optional.empty();
  }

  /**
   * An account.
   *
   * @param hasRules whether its mail is sorted by rules of its own
   * @param suspension its own and its domain's together
   */
  record Account(AccountId account, boolean hasRules, Optional<Suspension> suspension)
      implements AddressResolution {
    /** One that is not suspended. */
    public Account(AccountId account, boolean hasRules) {
      this(account, hasRules, Optional.empty());
    }

    /** One whose mail goes into its INBOX. */
    public Account(AccountId account) {
      this(account, false);
    }
  }

  /**
   * An account whose mail goes elsewhere.
   *
   * @param keepsCopy whether it is in the account's mailbox too
   * @param hasRules whether that copy is sorted by rules
   */
  record Forwarded(
      AccountId account, List<MailAddress> targets, boolean keepsCopy, boolean hasRules)
      implements AddressResolution {
    public Forwarded {
      targets = List.copyOf(targets);
    }

    /** One without rules. */
    public Forwarded(AccountId account, List<MailAddress> targets, boolean keepsCopy) {
      this(account, targets, keepsCopy, false);
    }
  }

  /**
   * Leads elsewhere.
   *
   * @param isDeferred whether its domain is suspended and defers mail
   * @param list empty: it is a plain alias
   */
  record Alias(
      List<MailAddress> targets, Kind kind, boolean isDeferred, Optional<DistributionList> list)
      implements AddressResolution {
    public Alias {
      targets = List.copyOf(targets);
    }

    /** One whose domain takes mail. */
    public Alias(List<MailAddress> targets, Kind kind) {
      this(targets, kind, false, Optional.empty());
    }

    /** One that was made for this address. */
    public Alias(List<MailAddress> targets) {
      this(targets, Kind.NAMED);
    }

    /** The same list for a sender who may not post to it: it has no targets. */
    public Alias closed() {
      return new Alias(List.of(), kind, isDeferred, list);
    }

    /** By what an address leads elsewhere. */
    public enum Kind {
      /** Somebody said that it does. */
      NAMED,
      /** It is nobody's, and the domain has an alias for such. */
      ANYBODY,
      /** It is postmaster's, and nobody was named. */
      FIRST_ACCOUNT
    }
  }

  /** The same local part in the target decides. {@link RecipientResolver} follows it. */
  record AliasDomain(String target) implements AddressResolution {}

  /** Nobody's. */
  record Unknown() implements AddressResolution {}

  /** The domain is not one of ours. */
  record NoSuchDomain() implements AddressResolution {}
}
