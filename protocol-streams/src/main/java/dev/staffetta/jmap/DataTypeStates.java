package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;
import dev.staffetta.jmap.quota.QuotaMethods;
import dev.staffetta.jmap.sieve.SieveMethods;
import dev.staffetta.jmap.submission.SubmissionStates;
import dev.staffetta.jmap.vacation.VacationMethods;
import dev.staffetta.model.AccountId;
import dev.staffetta.ports.EmailIndex;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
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
    SortedMap<String, String> states = new TreeMap<>();
    StateEpoch epoch = new StateEpoch(ports.recoveryEpoch());
    states.put("Email", epoch.tag(mails.mails()));
    states.put("EmailDelivery", epoch.tag(mails.deliveries()));
    states.put("Thread", epoch.tag(mails.mails()));
    states.put("Mailbox", epoch.tag(mails.folders()));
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

  /** A name for them all: the same on every node. */
  public String id() {
    return Hashing.sha256()
        .hashString(byType.toString(), StandardCharsets.UTF_8)
        .toString()
        .substring(0, 16);
  }

  /**
   * What a client has.
   *
   * @param known the id of the last ones that it heard of; empty: it has just learnt these
   */
  public DataTypeStates asKnown(Optional<String> known) {
    return known.filter(id -> !id.equals(id())).isPresent() ? UNKNOWN : this;
  }

  /**
   * What a client is told of them (RFC 8620 7.1.1, StateChange); empty: nothing that it wants to
   * hear of is otherwise than before.
   */
  public Optional<ObjectNode> changeSince(
      DataTypeStates before, Predicate<String> isWanted, AccountId account) {
    ObjectNode changed = JmapJson.object();
    for (Map.Entry<String, String> each : byType.entrySet()) {
      if (isWanted.test(each.getKey())
          && !each.getValue().equals(before.byType.get(each.getKey()))) {
        changed.put(each.getKey(), each.getValue());
      }
    }
    if (changed.isEmpty()) {
      return Optional.empty();
    }
    ObjectNode change = JmapJson.object().put("@type", "StateChange");
    change.putObject("changed").set(JmapIds.of(account), changed);
    return Optional.of(change);
  }
}
