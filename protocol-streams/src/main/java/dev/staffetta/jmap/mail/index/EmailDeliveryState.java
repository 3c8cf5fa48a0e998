package dev.staffetta.jmap.mail.index;

import com.google.common.hash.Hashing;
import dev.staffetta.jmap.mail.index.AccountEmailSnapshot.MailboxEntry;
import dev.staffetta.jmap.mail.index.EmailStateToken.AccountPosition;
import dev.staffetta.model.MessageTable;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Identifies the moment when the last email arrived that was not in any mailbox before, so that a
 * phone is woken by new mail and nothing else (RFC 8621 1.5, EmailDelivery).
 *
 * <p>A rebuilt index takes its starting moment as the last delivery. That gives the same state
 * wherever the index is built, as long as no email has been moved since.
 */
record EmailDeliveryState(String state) {
  static final EmailDeliveryState NONE = new EmailDeliveryState("");

  /** The delivery state after a scan; it changes only if a new email has arrived. */
  EmailDeliveryState next(AccountEmailSnapshot before, AccountEmailSnapshot now) {
    return before == AccountEmailSnapshot.EMPTY || hasNew(before, now) ? at(now.moment()) : this;
  }

  private static EmailDeliveryState at(AccountPosition position) {
    StringBuilder text = new StringBuilder().append(position.incarnation());
    position
        .mailboxes()
        .forEach(
            (mailbox, mailboxPosition) ->
                text.append(' ').append(mailbox).append(' ').append(mailboxPosition.uidNext()));
    return new EmailDeliveryState(
        Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString().substring(0, 16));
  }

  private static boolean hasNew(AccountEmailSnapshot before, AccountEmailSnapshot now) {
    for (Map.Entry<Long, MailboxEntry> mailbox : now.mailboxes().entrySet()) {
      long first = before.moment().of(mailbox.getKey()).uidNext();
      MessageTable table = mailbox.getValue().view().messages();
      if (IntStream.rangeClosed(table.countBelow(first) + 1, table.size())
          .anyMatch(number -> before.rows().find(table.get(number).content()).isEmpty())) {
        return true;
      }
    }
    return false;
  }
}
