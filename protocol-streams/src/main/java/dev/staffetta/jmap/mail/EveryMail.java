package dev.staffetta.jmap.mail;

import dev.staffetta.jmap.CallContext;
import dev.staffetta.jmap.GetCall;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.MailFilter;
import dev.staffetta.ports.MailQuery;
import dev.staffetta.ports.MailQuery.Window;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Lists all emails of an account for a call that names no ids (RFC 8620 5.1), up to the limit for
 * one call.
 */
final class EveryMail {
  private EveryMail() {}

  /** All mails. */
  static CompletionStage<List<ContentId>> of(CallContext context) {
    return find(context, false);
  }

  /** One mail of each thread. */
  static CompletionStage<List<ContentId>> ofThreads(CallContext context) {
    return find(context, true);
  }

  private static CompletionStage<List<ContentId>> find(CallContext context, boolean isCollapsed) {
    return context
        .ports()
        .mails()
        .find(
            context.account(),
            new MailQuery(MailFilter.EVERY, List.of(), isCollapsed),
            new Window(0, Optional.empty(), 0, context.settings().maxObjectsInGet()))
        .thenApply(
            all -> {
              GetCall.checkCount((int) Math.min(all.total(), Integer.MAX_VALUE), context);
              return all.mails();
            });
  }
}
