package dev.staffetta.nemesis.relay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.nemesis.relay.RelayVerdict.Duplicates;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Checks small fixed histories, both valid and invalid. */
class RelayCheckerTest {
  private static final String ALICE = "alice@example.com";

  /** Destination 1 accepts everything; 12 rejects everything permanently. */
  private static final String TAKEN = "known7.1@d1.test";

  private static final String REFUSED = "known7.2@d12.test";
  private static final RelayTestMessage MESSAGE =
      new RelayTestMessage(7, ALICE, List.of(TAKEN, REFUSED));
  private static final Receipt CAME = new Receipt(TAKEN, 0, true, true);
  private static final Bounce BACK = new Bounce(REFUSED, ALICE);

  private static RelayVerdict check(int openEnds, List<Receipt> receipts, List<Bounce> bounces) {
    return RelayChecker.check(
        new RelayHistory(
            List.of(new Submission(MESSAGE, true, openEnds, 0, 0)), receipts, bounces, List.of()));
  }

  private static List<String> checkHold(String sender, long fromNanos, Receipt... receipts) {
    return HoldChecker.violations(
        new RelayHistory(
            List.of(new Submission(MESSAGE, true, 0, -9, -8)),
            List.of(receipts),
            List.of(BACK),
            List.of()),
        List.of(new HoldPeriod(sender, -7, -6, fromNanos, OptionalLong.empty(), 10, 1)));
  }

  @Test
  void heldMailMustArriveOnceAndOutsideItsHold() {
    assertThat(checkHold(ALICE, 5, CAME)).isEmpty();
    assertThat(checkHold("bob@example.com", -5, CAME)).isEmpty();
    assertThat(checkHold(ALICE, -5, CAME)).singleElement().asString().contains("while held");
    assertThat(checkHold("example.com", -5, CAME)).hasSize(1);
    assertThat(checkHold(ALICE, 5, CAME, CAME)).singleElement().asString().contains("duplicates");
  }

  @Test
  void newMailMustWaitAsSoonAsTheHoldIsAcknowledged() {
    HoldPeriod pending = new HoldPeriod(ALICE, -9, -8, 5, OptionalLong.empty(), 10, 1);
    assertThat(HoldChecker.violations(submittedAt(-7, CAME), List.of(pending))).hasSize(1);
    assertThat(HoldChecker.violations(submittedAt(-9, CAME), List.of(pending))).isEmpty();
  }

  @Test
  void discardedMailMustNeverArriveAndAllOtherMailMust() {
    List<HoldPeriod> holds = List.of(new HoldPeriod(ALICE, -9, -8, -7, OptionalLong.of(-5), -3, 1));
    assertThat(HoldChecker.violations(submittedAt(-6, CAME), holds))
        .singleElement()
        .asString()
        .contains("discarded");
    assertThat(HoldChecker.verdict(submittedAt(-6), holds).waiting()).isEmpty();
    assertThat(HoldChecker.verdict(submittedAt(-10), holds).waiting()).contains(TAKEN);
    assertThat(HoldChecker.verdict(submittedAt(-2), holds).waiting()).contains(TAKEN);
  }

  private static RelayHistory submittedAt(long nanos, Receipt... receipts) {
    return new RelayHistory(
        List.of(new Submission(MESSAGE, true, 0, nanos, nanos)),
        List.of(receipts),
        List.of(),
        List.of());
  }

  @Test
  void aRunPassesIfEveryRecipientIsDeliveredOrBounced() {
    RelayVerdict verdict = check(0, List.of(CAME), List.of(BACK));

    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.waiting()).isEmpty();
    assertThat(verdict.duplicates()).isEqualTo(new Duplicates(0, 0, 0, 0));
  }

  @Test
  void aRecipientNeitherDeliveredNorBouncedIsStillPending() {
    assertThat(check(0, List.of(), List.of(BACK)).waiting()).containsExactly(TAKEN);
    assertThat(check(0, List.of(CAME), List.of()).waiting()).containsExactly(REFUSED);
  }

  @Test
  void aMessageReceivedWithoutA250DoesNotCountAsDelivered() {
    Receipt untold = new Receipt(TAKEN, 0, false, true);

    assertThat(check(0, List.of(untold), List.of(BACK)).waiting()).containsExactly(TAKEN);
    assertThat(check(0, List.of(untold, CAME), List.of(BACK)).duplicates())
        .isEqualTo(new Duplicates(1, 0, 0, 0));
  }

  @Test
  void aBounceForAnAcceptedRecipientIsAViolation() {
    assertThat(check(0, List.of(CAME), List.of(BACK, new Bounce(TAKEN, ALICE))).violations())
        .singleElement()
        .asString()
        .contains(TAKEN);
  }

  @Test
  void aSecondBounceIsWrongUnlessTheMessageWasSubmittedTwice() {
    assertThat(check(0, List.of(CAME), List.of(BACK, BACK)).violations()).hasSize(1);
    assertThat(check(1, List.of(CAME), List.of(BACK, BACK)).violations()).isEmpty();
  }

  @Test
  void aReportForSomebodyElseIsWrong() {
    assertThat(
            check(0, List.of(CAME), List.of(new Bounce(REFUSED, "bob@example.com"))).violations())
        .hasSize(1);
  }

  @Test
  void aChangedMessageIsWrong() {
    assertThat(check(0, List.of(new Receipt(TAKEN, 0, true, false)), List.of(BACK)).violations())
        .hasSize(1);
  }

  @Test
  void aDeliveryThatWasNeverSubmittedIsAViolation() {
    Receipt strange = new Receipt("known8.1@d1.test", 0, true, true);

    assertThat(check(0, List.of(CAME, strange), List.of(BACK)).violations()).hasSize(1);
  }

  @Test
  void copiesAreCountedByTheirReason() {
    long kill = TimeUnit.SECONDS.toNanos(100);
    Receipt justBefore = new Receipt(TAKEN, kill - 1, true, true);
    Receipt longAfter = new Receipt(TAKEN, 2 * kill, true, true);
    RelayVerdict verdict =
        RelayChecker.check(
            new RelayHistory(
                List.of(new Submission(MESSAGE, true, 1, 0, 0)),
                List.of(justBefore, longAfter, longAfter, longAfter),
                List.of(BACK),
                List.of(kill)));

    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.duplicates()).isEqualTo(new Duplicates(0, 1, 1, 1));
  }

  @Test
  void aMessageIsIdentifiedByItsText() {
    String text = new String(MESSAGE.bytes(), java.nio.charset.StandardCharsets.US_ASCII);

    assertThat(RelayTestMessage.isWhole(TAKEN, "Received: by mail.example.com\r\n" + text))
        .isTrue();
    assertThat(RelayTestMessage.isWhole("known8.1@d1.test", text)).isFalse();
    assertThat(RelayTestMessage.isWhole(TAKEN, text.replace("end", "End"))).isFalse();
  }
}
