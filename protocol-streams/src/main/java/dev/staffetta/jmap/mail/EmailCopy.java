package dev.staffetta.jmap.mail;

import dev.staffetta.jmap.Answer;
import dev.staffetta.jmap.Arguments;
import dev.staffetta.jmap.CallContext;
import dev.staffetta.jmap.Capability;
import dev.staffetta.jmap.Method;
import dev.staffetta.jmap.MethodError;
import java.util.concurrent.CompletionStage;

/**
 * {@code Email/copy} (RFC 8621 4.7): copies from another account. No user has a second account
 * here; within one account, an email is added to more mailboxes instead.
 */
final class EmailCopy implements Method {
  @Override
  public String name() {
    return "Email/copy";
  }

  @Override
  public Capability capability() {
    return MailCapability.MAIL;
  }

  @Override
  public CompletionStage<Answer> answer(Arguments arguments, CallContext context) {
    arguments.checkAccount(context);
    if (arguments.string("fromAccountId").equals(context.accountId())) {
      throw MethodError.invalidArguments("mails are copied between accounts, not within one");
    }
    throw new MethodError("fromAccountNotFound", "there is no such account for you");
  }
}
