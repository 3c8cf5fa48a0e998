package dev.staffetta.domain.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.sharding.CommandDecision;
import dev.staffetta.sharding.EntityReply;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SieveFlagDecisionsTest {
  private static final AccountId ALICE = new AccountId("alice@example.com");

  private static final DomainState WITH_ALICE =
      DomainState.absent("example.com").emptied(true).withAccount("alice");

  @Test
  void whoAsksForAnAccountHearsThatItHasRules() {
    assertThat(resolved(WITH_ALICE)).isEqualTo(new AddressResolution.Account(ALICE, false));
    DomainState ruled = after(WITH_ALICE, SieveFlagDecisions.begin(WITH_ALICE, "alice", 1));
    assertThat(resolved(ruled)).isEqualTo(new AddressResolution.Account(ALICE, true));
    List<MailAddress> far = List.of(new MailAddress("a", "far.example"));
    assertThat(resolved(ruled.withForward("alice", new AccountForward(far, true))))
        .isEqualTo(new AddressResolution.Forwarded(ALICE, far, true, true));
    assertThat(resolved(after(ruled, SieveFlagDecisions.end(ruled, "alice", 1))))
        .isEqualTo(new AddressResolution.Account(ALICE, false));
  }

  @Test
  void theEndThatComesLateDoesNotEndTheNextTime() {
    DomainState again = WITH_ALICE.withRules("alice", 1).withRules("alice", 2);
    assertThat(SieveFlagDecisions.end(again, "alice", 1)).isEqualTo(CommandDecision.answer(false));
    assertThat(SieveFlagDecisions.begin(again, "alice", 1).changes()).isEmpty();
  }

  @Test
  void onlyWhoHadNoneWaitsForAllToKnow() {
    assertThat(SieveFlagDecisions.begin(WITH_ALICE, "alice", 1).answer())
        .contains(EntityReply.done(true));
    DomainState ruled = WITH_ALICE.withRules("alice", 1);
    assertThat(SieveFlagDecisions.begin(ruled, "alice", 1).answer())
        .as("asked again")
        .contains(EntityReply.done(true));
    assertThat(SieveFlagDecisions.begin(ruled, "alice", 2).answer())
        .contains(EntityReply.done(false));
  }

  @Test
  void nobodyHasRulesWhoIsNotThere() {
    assertThatExceptionOfType(Refusal.class)
        .isThrownBy(() -> SieveFlagDecisions.begin(WITH_ALICE, "bob", 1));
    DomainState anew =
        WITH_ALICE.withRules("alice", 1).withoutAccount("alice").withAccount("alice");
    assertThat(resolved(anew)).isEqualTo(new AddressResolution.Account(ALICE, false));
  }

  private static AddressResolution resolved(DomainState state) {
    return DomainDecisions.resolve(state, "alice", Optional.empty());
  }

  private static DomainState after(
      DomainState state, CommandDecision<DomainChange, Boolean> decision) {
    DomainState after = state;
    for (DomainChange change : decision.changes()) {
      after = change.applyTo(after);
    }
    return after;
  }
}
