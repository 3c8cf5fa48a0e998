package dev.staffetta.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.ports.AbsenceNotice;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.FlagSet;
import dev.staffetta.ports.MailAddress;
import dev.staffetta.sieve.Action;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AnswerWriterTest {
  private static final AccountId ALICE = new AccountId("alice@example.com");
  private static final Set<String> OWN = Set.of("alice@example.com", "sales@example.com");
  private static final Action KEEP = new Action.Keep(FlagSet.NONE);

  private static final ArrivedMail MAIL =
      ArrivedMails.from(
          "bob@far.example",
          """
          From: Bob <bob@far.example>
          To: alice@example.com
          Subject: =?utf-8?Q?Gr=C3=BC=C3=9Fe?=
          Message-ID: <2@far.example>
          References: <0@far.example> <1@far.example>

          Hello
          """);

  private final AnswerWriter writer =
      new AnswerWriter(
          (address, account) ->
              CompletableFuture.completedStage(
                  account.equals(ALICE) && OWN.contains(address.toString())),
          (name, account) -> CompletableFuture.completedStage(true));

  private Optional<Answer> answer(AbsenceNotice notice, ArrivedMail mail, Action... actions) {
    return writer
        .answer(ALICE, notice, List.of(actions), mail, false, new ContentId(1, 2))
        .toCompletableFuture()
        .join();
  }

  private static AbsenceNotice notice(Optional<Instant> from, Optional<Instant> until) {
    return new AbsenceNotice(
        true, from, until, Optional.empty(), Optional.of("Back on Monday"), Optional.empty());
  }

  private static Action.Vacation vacation(String name, String address) {
    return new Action.Vacation(
        "h",
        Duration.ofDays(1),
        Optional.of("Away"),
        Optional.of(new Action.Vacation.Author(name, ArrivedMails.address(address))),
        List.of(),
        false,
        "Off");
  }

  @Test
  void theNoticeIsAnsweredWhileItHolds() {
    Instant now = ArrivedMails.ARRIVAL;
    Answer answer =
        answer(notice(Optional.of(now), Optional.of(now.plusMillis(1))), MAIL, KEEP).orElseThrow();
    assertThat(answer.to()).isEqualTo(ArrivedMails.address("bob@far.example"));
    assertThat(answer.message().utf8String())
        .contains("From: alice@example.com\r\n")
        .contains("Subject: =?utf-8?B?QXV0bzogR3LDvMOfZQ==?=\r\n")
        .contains("In-Reply-To: <2@far.example>\r\n")
        .contains("References: <0@far.example> <1@far.example> <2@far.example>\r\n")
        .contains("Auto-Submitted: auto-replied\r\n")
        .endsWith("\r\n\r\nBack on Monday\r\n");
    assertThat(answer(notice(Optional.of(now.plusMillis(1)), Optional.empty()), MAIL, KEEP))
        .isEmpty();
    assertThat(answer(notice(Optional.empty(), Optional.of(now)), MAIL, KEEP)).isEmpty();
  }

  @Test
  void whatIsThrownAwayOrRefusedGetsNoNotice() {
    AbsenceNotice notice = notice(Optional.empty(), Optional.empty());
    assertThat(answer(notice, MAIL)).isEmpty();
    assertThat(answer(notice, MAIL, new Action.Reject("no"))).isEmpty();
    assertThat(answer(notice, MAIL, new Action.Redirect(ArrivedMails.address("a@far.example"))))
        .isPresent();
  }

  @Test
  void anAnswerOfTheScriptTakesThePlaceOfTheNotice() {
    AbsenceNotice notice = notice(Optional.empty(), Optional.empty());
    Answer answer =
        answer(notice, MAIL, vacation("Sales, Łódź", "sales@example.com"), KEEP).orElseThrow();
    assertThat(answer.interval()).isEqualTo(Duration.ofDays(1));
    assertThat(answer.message().utf8String())
        .contains("From: =?utf-8?B?U2FsZXMsIMWBw7Nkxbo=?= <sales@example.com>\r\n")
        .contains("Subject: Away\r\n")
        .endsWith("\r\n\r\nOff\r\n");
  }

  @Test
  void nobodyAnswersInTheNameOfOthers() {
    Answer answer =
        answer(AbsenceNotice.NONE, MAIL, vacation("Boss", "boss@example.com")).orElseThrow();
    assertThat(answer.from()).isEqualTo(new MailAddress("alice", "example.com"));
    assertThat(answer.message().utf8String()).doesNotContain("boss@example.com");
  }
}
