package dev.staffetta.jmap.vacation;

import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.model.AccountId;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** All methods for vacation auto-replies. */
public final class VacationMethods {
  public static final List<JmapMethod> ALL = List.of(new VacationGet(), new VacationSet());

  private VacationMethods() {}

  /** The state string of the account's VacationResponse. */
  public static CompletionStage<String> state(AccountId account, JmapPorts ports) {
    return ports.absence().settings(account).thenApply(VacationResponse::state);
  }
}
