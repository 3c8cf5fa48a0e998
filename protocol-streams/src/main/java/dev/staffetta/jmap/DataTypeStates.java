package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.quota.QuotaMethods;
import dev.staffetta.jmap.sharing.SharedAccountPolicy;
import dev.staffetta.jmap.sieve.SieveMethods;
import dev.staffetta.jmap.submission.SubmissionStates;
import dev.staffetta.jmap.vacation.VacationMethods;
import dev.staffetta.model.Access;
import dev.staffetta.model.AccountId;
import dev.staffetta.ports.EmailIndex;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * The states of an account's data types, from which a client learns that it must ask for changes
 * (RFC 8620 7.1).
 */
public record DataTypeStates(SortedMap<String, String> byType) {
  /** Nothing is known yet. */
  public static final DataTypeStates UNKNOWN = new DataTypeStates(new TreeMap<>());

  /** Who tells the states of types that are no mail. */
  private static final Map<String, BiFunction<AccountId, JmapPorts, CompletionStage<String>>>
      OTHERS =
          Map.of(
              "EmailSubmission",
              SubmissionStates::submissions,
              "Identity",
              SubmissionStates::identities,
              "Quota",
              QuotaMethods::state,
              "VacationResponse",
              VacationMethods::state,
              "SieveScript",
              SieveMethods::state);

  /** Those that no mail changes. */
  private static final Set<String> WITHOUT_MAIL =
      Set.of("Identity", "VacationResponse", "SieveScript");

  /** With those of mail as they are now, and all others asked for. */
  public static CompletionStage<DataTypeStates> of(
      AccountId account, EmailIndex.AccountStates mails, JmapPorts ports) {
    return UNKNOWN.afterMail(account, mails, ports);
  }

  /**
   * The same where nothing but mail is known to have changed since these: what no mail changes is
   * not asked for with each.
   */
  public CompletionStage<DataTypeStates> afterMail(
      AccountId account, EmailIndex.AccountStates mails, JmapPorts ports) {
    StateEpoch epoch = new StateEpoch(ports.recoveryEpoch());
    SortedMap<String, String> states = ofMail(mails, epoch);
    CompletionStage<SortedMap<String, String>> all = CompletableFuture.completedStage(states);
    for (Map.Entry<String, BiFunction<AccountId, JmapPorts, CompletionStage<String>>> other :
        OTHERS.entrySet()) {
      String type = other.getKey();
      CompletionStage<String> state =
          WITHOUT_MAIL.contains(type) && byType.containsKey(type)
              ? CompletableFuture.completedStage(byType.get(type))
              : other.getValue().apply(account, ports).thenApply(epoch::tag);
      all = all.thenCombine(state, (before, now) -> with(before, type, now));
    }
    return all.thenApply(DataTypeStates::new);
  }

  private static SortedMap<String, String> with(
      SortedMap<String, String> states, String type, String state) {
    states.put(type, state);
    return states;
  }

  /**
   * What a user sees of these states, which are those of an account that is shared with them.
   *
   * @param ports not limited to the access yet
   */
  public CompletionStage<DataTypeStates> visibleWith(Access access, JmapPorts ports) {
    return ports
        .limitedTo(access, false)
        .mails()
        .states(access.owner())
        .thenApply(
            mails -> {
              SortedMap<String, String> states =
                  ofMail(mails, new StateEpoch(ports.recoveryEpoch()));
              if (SharedAccountPolicy.supports(access, QuotaMethods.CAPABILITY)) {
                states.put("Quota", byType.get("Quota"));
              }
              if (access.maySendAs()) {
                List.of("Identity", "EmailSubmission")
                    .forEach(type -> states.put(type, byType.get(type)));
              }
              return new DataTypeStates(states);
            });
  }

  private static SortedMap<String, String> ofMail(
      EmailIndex.AccountStates mails, StateEpoch epoch) {
    SortedMap<String, String> states = new TreeMap<>();
    states.put("Email", epoch.tag(mails.mails()));
    states.put("EmailDelivery", epoch.tag(mails.deliveries()));
    states.put("Thread", epoch.tag(mails.mails()));
    states.put("Mailbox", epoch.tag(mails.folders()));
    return states;
  }

  /** The same with this state of one type, as its methods know it. */
  public DataTypeStates plus(String type, String state, JmapPorts ports) {
    return new DataTypeStates(
        with(new TreeMap<>(byType), type, new StateEpoch(ports.recoveryEpoch()).tag(state)));
  }

  /** The states that a client wants to hear of, and that are not as they were (RFC 8620 7.1). */
  public ObjectNode changedSince(DataTypeStates before, Predicate<String> isWanted) {
    ObjectNode changed = JmapJson.object();
    byType.forEach(
        (type, state) -> {
          if (isWanted.test(type) && !state.equals(before.byType.get(type))) {
            changed.put(type, state);
          }
        });
    return changed;
  }
}
