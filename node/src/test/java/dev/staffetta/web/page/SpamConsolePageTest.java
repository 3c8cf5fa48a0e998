package dev.staffetta.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.admin.TenantNodeFixture;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.config.ListenerService;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

@EnabledIf("dev.staffetta.web.page.Browser#isThere")
class SpamConsolePageTest {
  @RegisterExtension
  static final ConsoleFixture CONSOLE = new ConsoleFixture(new TenantNodeFixture());

  @Test
  void anAdministratorSetsTheThresholdBlocksASenderAndRecallsAMessage() throws Exception {
    Browser browser = CONSOLE.browser();
    String subject = "<i>Invoice</i> overdue";
    CONSOLE.logInToNewDomain("spam-tab.example", "boss", "ann");
    try (SmtpClient smtp =
        new SmtpClient(CONSOLE.node().node().port(ListenerService.SMTP), Duration.ofMinutes(1))) {
      smtp.send(
          "billing@evil.example",
          List.of("boss@spam-tab.example", "ann@spam-tab.example"),
          ("From: billing@evil.example\r\nSubject: " + subject + "\r\n\r\nPay\r\n")
              .getBytes(StandardCharsets.UTF_8));
    }
    CONSOLE.go("domains/spam-tab.example/spam");

    browser.click(".spam-filter button", "Edit");
    CONSOLE.fill("spam-threshold", "42");
    CONSOLE.confirm();
    browser.see(".spam-filter dd", "42");

    browser.click(".blocked button", "Add");
    CONSOLE.fill("sender", "evil.example");
    CONSOLE.confirm();
    browser.see(".blocked bdi", "evil.example");

    browser.click(".recalls button", "Find a message");
    CONSOLE.fill("sender", "billing@evil.example");
    CONSOLE.fill("subject", subject);
    CONSOLE.confirm();
    browser.click(".recalls td button", "Remove from all mailboxes");
    assertThat(browser.see("dialog dl").getText()).contains(subject, "2");
    CONSOLE.confirm();
    browser.see(".recalls .pill", "Recalled");
    CONSOLE.inspect("spam");

    browser.click(".recalls td button", "Undo recall");
    CONSOLE.confirm();
    browser.see(".recalls .pill", "Undone");
  }
}
