package dev.staffetta.jmap.submission;

import dev.staffetta.jmap.JmapMethod;
import java.util.List;

/** All methods for sending mail. */
public final class SubmissionMethods {
  public static final List<JmapMethod> ALL =
      List.of(
          new IdentityGet(),
          new IdentityChanges(),
          new IdentitySet(),
          new SubmissionGet(),
          new SubmissionChanges(),
          new SubmissionQuery(),
          new SubmissionQueryChanges(),
          new SubmissionSet());

  private SubmissionMethods() {}
}
