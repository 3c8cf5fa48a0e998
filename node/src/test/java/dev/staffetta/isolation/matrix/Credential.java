package dev.staffetta.isolation.matrix;

import java.util.List;

/**
 * Something that gives access to an account or acts for it: one row of the matrix.
 *
 * @param outcomes in the order of {@link AccountEvent#ALL}
 * @param finding what {@code account secure} must report; empty if it need not name the credential
 * @param isSingleUse whether a probe uses it up, so that it is tried only once, after the event
 * @param needsOwnAccount whether it turns off the password, which the other rows use
 */
record Credential(
    String title,
    List<Outcome> outcomes,
    Factory factory,
    String finding,
    boolean isSingleUse,
    boolean needsOwnAccount) {

  /** Creates the credential on {@link Scene.Step#CREATE}'s node. */
  interface Factory {
    Probe create(Scene scene) throws Exception;
  }

  /** Tries it on {@link Scene.Step#USE}'s node. An error other than a refusal is thrown. */
  interface Probe {
    boolean works() throws Exception;
  }

  static Credential of(String title, Factory factory, Outcome... outcomes) {
    if (outcomes.length != AccountEvent.ALL.size()) {
      throw new IllegalArgumentException(title + " needs an outcome for each event");
    }
    return new Credential(title, List.of(outcomes), factory, "", false, false);
  }

  Credential listedAs(String text) {
    return new Credential(title, outcomes, factory, text, isSingleUse, needsOwnAccount);
  }

  Credential singleUse() {
    return new Credential(title, outcomes, factory, finding, true, needsOwnAccount);
  }

  Credential inOwnAccount() {
    return new Credential(title, outcomes, factory, finding, isSingleUse, true);
  }

  Outcome after(AccountEvent event) {
    if (event.equals(AccountEvent.OFFBOARDING)) {
      return Outcome.ENDS;
    }
    return outcomes.get(AccountEvent.ALL.indexOf(event));
  }
}
