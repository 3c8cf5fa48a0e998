package dev.staffetta.jmap.mail;

import dev.staffetta.jmap.JmapMethod;
import java.util.List;

/** All methods for mail. */
public final class MailMethods {
  public static final List<JmapMethod> ALL =
      List.of(
          new MailboxGet(),
          new MailboxChanges(),
          new MailboxQuery(),
          new MailboxQueryChanges(),
          new MailboxSet(),
          new ThreadGet(),
          new ThreadChanges(),
          new EmailGet(),
          new EmailChanges(),
          new EmailQuery(),
          new EmailQueryChanges(),
          new EmailSet(),
          new EmailCopy(),
          new EmailImport(),
          new EmailParse(),
          new SearchSnippetGet());

  private MailMethods() {}
}
