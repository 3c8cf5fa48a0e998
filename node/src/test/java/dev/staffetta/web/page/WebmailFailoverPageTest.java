package dev.staffetta.web.page;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Webmail when its node dies, with three nodes and a browser. */
@EnabledIf("dev.staffetta.web.page.Browser#isThere")
class WebmailFailoverPageTest {
  @RegisterExtension static final BrowserClusterFixture PAGES = new BrowserClusterFixture(3);

  private static Browser browser() {
    return PAGES.browser();
  }

  @Test
  void webmailFailsOverToAnotherNodeAndKeepsTheDraft() {
    String writer = PAGES.account("lasting");
    PAGES.logIn(3, writer);
    PAGES.write(writer, "Not lost", "Said just before the node died.");
    String page = browser().url().replaceFirst("#.*", "");
    PAGES.stop(3);
    browser().waitUntil("another node's page", () -> !browser().url().startsWith(page));
    browser().see(".compose header", "Not lost");
    browser().inFrame(".editor", () -> browser().see("body", "Said just before the node died."));
    browser().see(".compose [role=status]", "Saved");
  }
}
