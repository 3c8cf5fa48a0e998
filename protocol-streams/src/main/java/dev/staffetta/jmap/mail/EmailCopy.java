package dev.staffetta.jmap.mail;

import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodException;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import java.util.concurrent.CompletionStage;

/**
 * {@code Email/copy} (RFC 8621 4.7): copies from another account. No user has a second account
 * here; within one account, an email is added to more mailboxes instead.
 */
final class EmailCopy implements JmapMethod {
  @Override
  public String name() {
    return "Email/copy";
  }

  @Override
  public JmapCapability capability() {
    return MailCapability.MAIL;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    arguments.checkAccount(context);
    if (arguments.string("fromAccountId").equals(context.accountId())) {
      throw JmapMethodException.invalidArguments("the source and destination accounts must differ");
    }
    throw new JmapMethodException("fromAccountNotFound", "no such account for this user");
  }
}
