package dev.staffetta.jmap.account;

import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodException;
import dev.staffetta.jmap.MethodArguments;
import java.util.regex.Pattern;

/** Limits a support session to reading the one account that it was started for. */
public final class SupportPolicy {
  private static final Pattern ALLOWED_METHODS =
      Pattern.compile(
          "(Mailbox|Thread|Email|SearchSnippet|Identity|EmailSubmission|VacationResponse|SieveScript"
              + "|SenderLists|Snooze|Quota)/(get|changes|query|queryChanges|parse)");

  private SupportPolicy() {}

  /** Throws {@link JmapMethodException} if a support session may not make this call. */
  public static void check(
      JmapMethod method, MethodArguments arguments, JmapCallContext ownContext) {
    if (!ownContext.authority().isReadOnly()) {
      return;
    }
    if (!ALLOWED_METHODS.matcher(method.name()).matches()) {
      throw new JmapMethodException(
          "forbidden", "a support session can only read mail and settings");
    }
    arguments.checkAccount(ownContext);
  }
}
