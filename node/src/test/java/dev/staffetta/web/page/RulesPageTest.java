package dev.staffetta.web.page;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Editing filters and the vacation auto-reply in webmail. */
@EnabledIf("dev.staffetta.web.page.Browser#isThere")
class RulesPageTest {
  @RegisterExtension static final BrowserClusterFixture PAGES = new BrowserClusterFixture(1);

  private static Browser browser() {
    return PAGES.browser();
  }

  @Test
  void aFilterCreatedFromAMessageFilesAndStarsSimilarMail() throws Exception {
    String reader = PAGES.account("sorting");
    PAGES.deliver(reader, "Subject: The first bill", "Pay.");
    PAGES.logIn(1, reader);
    browser().click(".row a", "The first bill");
    browser().click(".mail .menu summary");
    browser().click(".mail .menu button", "Filter messages like this");
    browser().see("dialog.rule .test input");
    browser().click("dialog .first");
    browser().see("dialog [role=alert]", "Choose at least one action.");
    browser()
        .run(
            """
            const folder = document.querySelector('dialog.rule label select');
            folder.value = 'Archive';
            folder.dispatchEvent(new Event('change'));
            """);
    browser().click("dialog label.check", "Star");
    browser().click("dialog .first");
    browser().see(".notice", "Saved");
    PAGES.deliver(reader, "Subject: The second bill", "Pay again.");
    browser().click(".folders a", "Archive");
    browser().see(".row .star");
    browser().see(".row", "The second bill");
    browser().click(".user");
    browser().see(".rules li", "chiara@posta.example");
  }

  @Test
  void aFilterFollowsItsFolderWhenThatIsRenamed() {
    PAGES.logIn(1, PAGES.account("renaming"));
    browser().click(".folders button", "New folder");
    browser().write("dialog input", "Bills");
    browser().click("dialog .first");
    browser().see(".list h1", "Bills");
    browser().click(".user");
    browser().click(".filters button", "Add a filter");
    browser().write("dialog .test input", "shop");
    browser()
        .run(
            """
            const folder = document.querySelector('dialog.rule label select');
            folder.value = 'Bills';
            folder.dispatchEvent(new Event('change'));
            """);
    browser().click("dialog .first");
    browser().see(".rules li", "Bills");
    browser().click(".folders a", "Bills");
    browser().click(".title button[aria-label=Rename]");
    browser().write("dialog input", "Invoices");
    browser().click("dialog .first");
    browser().see(".list h1", "Invoices");
    browser().click(".user");
    browser().see(".rules li", "Invoices");
  }

  @Test
  void aCustomSieveScriptIsEditedAsTextAndKeptWhenSwitchingToSimpleFilters() {
    PAGES.logIn(1, PAGES.account("scripting"));
    browser().click(".user");
    browser().see(".filters h2", "Filters");
    browser()
        .runLong(
            """
            const done = arguments[0];
            (async () => {
              const session = await (await fetch('/.well-known/jmap')).json();
              const accountId = Object.keys(session.accounts)[0];
              const {blobId} = await (await fetch('/jmap/upload/' + accountId, {method: 'POST', body: '# mine\\nkeep;\\n'})).json();
              const using = ['urn:ietf:params:jmap:core', 'urn:ietf:params:jmap:sieve'];
              const methodCalls = [['SieveScript/set', {accountId, create: {a: {name: 'mine', blobId}}, onSuccessActivateScript: '#a'}, '0']];
              await fetch('/jmap/api', {method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify({using, methodCalls})});
              location.reload();
            })().finally(done);
            """);
    browser().see(".filters p", "were written in Sieve");
    browser().write(".script textarea", "# mine\nkeep;\nfly;\n");
    browser().click(".filters button", "Save");
    browser().see(".filters [role=alert]", "Line 3:");
    browser().write(".script textarea", "# mine\nstop;\n");
    browser().click(".filters button", "Save");
    browser().see(".notice", "Saved");
    browser().click(".filters button", "Use simple filters instead");
    browser().click("dialog .first");
    browser().see(".filters p", "mine");
    browser().click(".filters button", "Activate");
    browser().see(".script textarea");
  }

  @Test
  void aVacationReplyIsSavedAndShownAfterAReload() {
    PAGES.logIn(1, PAGES.account("leaving"));
    browser().click(".user");
    browser().click(".away label.check");
    browser().write(".away textarea", "Back in May.");
    browser().click(".away .first");
    browser().see(".away .pill", "On");
    browser().run("location.reload()");
    browser().see(".away .pill", "On");
    browser()
        .waitUntil(
            "the text",
            () -> "Back in May.".equals(browser().see(".away textarea").getDomProperty("value")));
  }
}
