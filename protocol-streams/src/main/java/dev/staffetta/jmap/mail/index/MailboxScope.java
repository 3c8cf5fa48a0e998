package dev.staffetta.jmap.mail.index;

import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The mailboxes that a user may read.
 *
 * @param only empty for all of them
 */
record MailboxScope(Optional<Set<Long>> only) {
  static final MailboxScope ALL = new MailboxScope(Optional.empty());

  boolean contains(long mailbox) {
    return only.isEmpty() || only.get().contains(mailbox);
  }

  MailboxScope restrictedTo(Collection<Long> mailboxes) {
    return new MailboxScope(
        Optional.of(
            mailboxes.stream().filter(this::contains).collect(Collectors.toUnmodifiableSet())));
  }
}
