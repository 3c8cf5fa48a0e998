package dev.staffetta.jmap.mail.index;

import com.google.common.hash.Hashing;
import dev.staffetta.jmap.mail.index.AccountMails.Known;
import dev.staffetta.jmap.mail.index.MailsState.Moment;
import dev.staffetta.ports.MessageTable;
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
record LastDelivery(String state) {
  static final LastDelivery NONE = new LastDelivery("");

  /** The last one now. */
  LastDelivery next(AccountMails before, AccountMails now) {
    return before == AccountMails.NOTHING || hasNew(before, now) ? at(now.moment()) : this;
  }

  private static LastDelivery at(Moment moment) {
    StringBuilder came = new StringBuilder().append(moment.incarnation());
    moment
        .mailboxes()
        .forEach(
            (mailbox, standing) ->
                came.append(' ').append(mailbox).append(' ').append(standing.uidNext()));
    return new LastDelivery(
        Hashing.sha256().hashString(came, StandardCharsets.UTF_8).toString().substring(0, 16));
  }

  private static boolean hasNew(AccountMails before, AccountMails now) {
    for (Map.Entry<Long, Known> mailbox : now.mailboxes().entrySet()) {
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
