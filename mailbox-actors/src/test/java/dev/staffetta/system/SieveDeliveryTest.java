package dev.staffetta.system;

import static dev.staffetta.system.RunningMailSystem.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.staffetta.delivery.ClusterDeliveryService;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Envelope;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.SieveScripts;
import dev.staffetta.model.SystemFlags;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Where mail goes for accounts with rules of their own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SieveDeliveryTest {
  private static final MailAddress CAROL = address("carol@far.example");

  /** An account's name, and its script. */
  private record Ruled(String name, String script) {}

  private static final List<Ruled> ALL =
      List.of(
          new Ruled(
              "filer",
              """
              require ["fileinto", "mailbox", "imap4flags", "special-use", "copy"];
              if header :contains "subject" "invoice" {
                fileinto :create :flags ["\\\\Seen", "paid"] "Money/Invoices";
              } elsif header :contains "subject" "old" {
                fileinto :specialuse "\\\\Archive" "Nowhere";
              } elsif header :contains "subject" "lost" {
                fileinto "Nowhere";
              } elsif header :contains "subject" "both" {
                fileinto :copy "Archive";
              } elsif header :contains "subject" "waste" {
                discard;
              }
              """),
          new Ruled("sender", "redirect \"x@net.example\"; redirect \"y@net.example\";"),
          new Ruled("one", "redirect \"other@example.com\";"),
          new Ruled("other", "redirect \"one@example.com\";"),
          new Ruled("stray", "redirect \"nobody@example.com\";"),
          new Ruled("closed", "require \"reject\"; reject \"No\nmail\";"));

  private RunningMailSystem running;
  private final AcceptingQueues queues = new AcceptingQueues(() -> running.system());
  private ClusterDeliveryService deliveries;

  @BeforeAll
  void start(@TempDir Path directory) {
    running = new RunningMailSystem(directory, "delivery.forwarding-key = \"0123456789abcdef\"");
    deliveries = (ClusterDeliveryService) running.mail().deliveries();
    deliveries.relayThrough(queues);
    running.account("plain@example.com");
    ALL.forEach(account -> running.account(account.name() + "@example.com"));
    // At once: each takes as long as a node may remember that an account has none.
    await(
        CompletableFuture.allOf(
            ALL.stream()
                .map(
                    account ->
                        running
                            .mail()
                            .scripts()
                            .change(
                                id(account.name()),
                                none -> none.put("mine", account.script()).activate("mine"))
                            .toCompletableFuture())
                .toArray(CompletableFuture[]::new)));
  }

  @AfterAll
  void stop() {
    running.close();
  }

  @BeforeEach
  void forget() {
    queues.accepted.clear();
  }

  @Test
  void mailIsFiledWhereTheScriptWantsIt() {
    deliver("an invoice", "filer");
    MessageTable invoices = messages("filer", "Money/Invoices");
    assertThat(invoices.size()).isEqualTo(1);
    assertThat(invoices.get(1).flags()).isEqualTo(SystemFlags.SEEN);
    assertThat(invoices.get(1).keywords().names()).containsExactly("paid");
    deliver("old papers", "filer");
    assertThat(messages("filer", "Archive").size()).isEqualTo(1);
    assertThat(messages("filer", "INBOX").size()).isZero();
    deliver("to both", "filer");
    assertThat(messages("filer", "Archive").size()).isEqualTo(2);
    assertThat(messages("filer", "INBOX").size()).isEqualTo(1);
    deliver("lost", "filer");
    deliver("anything else", "filer");
    deliver("waste", "filer");
    assertThat(messages("filer", "INBOX").size()).isEqualTo(3);
  }

  @Test
  void junkIsNotSorted() {
    Envelope envelope = new Envelope(Optional.of(CAROL), List.of(address("sender@example.com")));
    await(deliveries.deliver(envelope.asJunk(), running.message(text("win"))));
    assertThat(messages("sender", "Junk").size()).isEqualTo(1);
    assertThat(queues.accepted).isEmpty();
  }

  @Test
  void mailThatIsSentOnGoesOnceToEachDomainAndWhatComesBackStays() {
    deliver("on", "sender");
    assertThat(queues.accepted).hasSize(1);
    AcceptingQueues.Accepted mail = queues.to("net.example");
    assertThat(mail.outbound().recipients())
        .containsExactlyInAnyOrder(address("x@net.example"), address("y@net.example"));
    assertThat(mail.outbound().reversePath().orElseThrow().toString())
        .startsWith("SRS0=")
        .endsWith("=far.example=carol@example.com");
    assertThat(mail.text()).startsWith("Delivered-To: sender@example.com\r\n");
    assertThat(messages("sender", "INBOX").size()).isZero();
    queues.accepted.clear();
    await(deliveries.deliver(envelope("sender"), running.message(mail.text())));
    assertThat(queues.accepted).isEmpty();
    assertThat(messages("sender", "INBOX").size()).isEqualTo(1);
  }

  @Test
  void inACircleOrToNobodyNothingIsLost() {
    deliver("round", "one");
    assertThat(messages("one", "INBOX").size() + messages("other", "INBOX").size()).isEqualTo(1);
    deliver("to nobody", "stray");
    assertThat(messages("stray", "INBOX").size()).isEqualTo(1);
  }

  @Test
  void theOnlyRecipientRefusesByTheReplyAndOneOfManyByAReport() {
    assertThatThrownBy(() -> deliver("hello", "closed"))
        .satisfies(
            e -> {
              assertThat(Refusal.of(e).code()).isEqualTo(Refusal.Code.NOPERM);
              assertThat(Refusal.of(e)).hasMessage("No mail");
            });
    assertThat(queues.accepted).isEmpty();
    deliver("hello", "closed", "plain");
    assertThat(messages("plain", "INBOX").size()).isEqualTo(1);
    assertThat(queues.to("far.example").text())
        .contains("Final-Recipient: rfc822; closed@example.com")
        .contains("5.7.1 No mail");
    queues.accepted.clear();
    await(
        deliveries.deliver(
            new Envelope(Optional.empty(), envelope("closed", "plain").recipients()),
            running.message(text("report"))));
    assertThat(queues.accepted).as("for the null sender").isEmpty();
    assertThat(messages("closed", "INBOX").size()).isZero();
  }

  @Test
  void whoeverGetsTheAddressNextHasNoRules() {
    AccountId first = running.account("brief@example.com");
    await(
        running
            .mail()
            .scripts()
            .change(first, none -> none.put("mine", "discard;").activate("mine")));
    deliver("gone", "brief");
    assertThat(messages("brief", "INBOX").size()).isZero();
    await(running.mail().directory().removeAccount(first));
    running.account("brief@example.com");
    deliver("here", "brief");
    assertThat(messages("brief", "INBOX").size()).isEqualTo(1);
    assertThat(await(running.mail().scripts().all(first))).isEqualTo(SieveScripts.NONE);
  }

  private void deliver(String subject, String... to) {
    await(deliveries.deliver(envelope(to), running.message(text(subject))));
  }

  private static Envelope envelope(String... to) {
    return new Envelope(
        Optional.of(CAROL), Stream.of(to).map(name -> address(name + "@example.com")).toList());
  }

  private static String text(String subject) {
    return "Return-Path: <carol@far.example>\r\nSubject: " + subject + "\r\n\r\nbody\r\n";
  }

  private MessageTable messages(String name, String folder) {
    MailboxId mailbox =
        await(running.mail().folders().tree(id(name))).mailbox(folder).orElseThrow();
    return await(running.mail().mailboxes().view(mailbox)).messages();
  }

  private static AccountId id(String name) {
    return new AccountId(name + "@example.com");
  }

  private static MailAddress address(String text) {
    return new MailAddress(
        text.substring(0, text.lastIndexOf('@')), text.substring(text.lastIndexOf('@') + 1));
  }
}
