package dev.staffetta.web.page;

import com.google.common.base.Splitter;
import dev.staffetta.web.BrowserSession;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two-factor authentication, from enrolment to login with a recovery code. */
@EnabledIf("dev.staffetta.web.page.Browser#isThere")
class TwoFactorPageTest {
  @RegisterExtension static final BrowserClusterFixture PAGES = new BrowserClusterFixture(1);

  private static Browser browser() {
    return PAGES.browser();
  }

  @Test
  void aUserWithoutTheirPhoneLogsInWithARecoveryCode() throws Exception {
    String reader = PAGES.account("wary");
    PAGES.logIn(1, reader);
    browser().click(".user");
    browser().click(".settings button", "Turn on");
    browser().write("dialog input[type=password]", BrowserClusterFixture.PASSWORD);
    browser().click("dialog .first");
    browser().see("dialog .code path");
    String secret = browser().see("dialog p code").getText();
    browser().write("dialog input", "000000");
    browser().click("dialog .first");
    browser().see("dialog [role=alert]", "incorrect");
    browser().write("dialog input", BrowserSession.totpCode(secret));
    browser().click("dialog .first");
    browser().see("dialog h2", "Recovery codes");
    List<String> recovery =
        Splitter.on('\n').splitToList(browser().see("dialog .to-copy code").getText());
    browser().click("dialog .first");
    browser().see(".settings p", "On: logging in requires a code");

    PAGES.arrive(1);
    browser().write("input[name=address]", reader);
    browser().write("input[name=password]", BrowserClusterFixture.PASSWORD);
    browser().click("button.first");
    browser().write("input[name=code]", "not this one");
    browser().click("button.first");
    browser().see("[role=alert]", "This code is incorrect");
    browser().click("button.link", "Use a recovery code");
    browser().click("button.link", "Use your app");
    browser().see("label", "Verification code");
    browser().click("button.link", "Back");
    browser().see("input[name=password]");
    browser().click("button.first");
    browser().click("button.link", "Use a recovery code");
    browser().write("input[name=code]", recovery.get(0));
    browser().click("button.first");
    browser().see(".list h1", "Inbox");

    browser().click(".user");
    browser().see(".settings p", "On: logging in requires a code");
    browser().click(".settings .card button", "Change");
    browser().write("dialog input[autocomplete=current-password]", BrowserClusterFixture.PASSWORD);
    browser().write("dialog input[autocomplete=new-password]", "another-horse-battery");
    browser().write("dialog input[autocomplete=one-time-code]", recovery.get(1));
    browser().click("dialog .first");
    browser().see(".notice", "Password changed.");
    browser().see(".recovery-codes", "Unused codes: 8.");
    browser().reload();
    browser().see(".settings h1", "Settings");
  }
}
