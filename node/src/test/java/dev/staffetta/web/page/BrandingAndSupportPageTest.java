package dev.staffetta.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.admin.TenantNodeFixture;
import dev.staffetta.node.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A domain administrator brands their domain, and views a user's webmail. */
@EnabledIf("dev.staffetta.web.page.Browser#isThere")
class BrandingAndSupportPageTest {
  @RegisterExtension
  static final ConsoleFixture CONSOLE = new ConsoleFixture(new TenantNodeFixture());

  @Test
  void aBrandIsInertAndReadableEverywhere(@TempDir Path files) throws Exception {
    Browser browser = CONSOLE.browser();
    String name = "<i>Acme</i> Mail";
    CONSOLE.logInToNewDomain("branded.example", "boss");
    CONSOLE.go("domains/branded.example/branding");
    browser.click(".branding button", "Edit");
    CONSOLE.fill("name", name);
    browser.run(
        "arguments[0].value = '#ffdd00'; arguments[0].dispatchEvent(new Event('input'))",
        browser.see("[name=color]"));
    browser.choose(
        "dialog [type=file]",
        Files.writeString(
            files.resolve("logo.svg"),
            "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 20 10' onload='top.ran=1'><circle cx='5' cy='5' r='4' fill='gold'/><path d='M10 9l4-8 4 8z'/></svg>"));
    browser.see("dialog .logo");
    CONSOLE.inspect("brand-form");
    CONSOLE.confirm();
    browser.see(".top .mark:has([src^='data:image/webp'])", name);
    assertThat(browser.run("return window.ran")).isNull();
    CONSOLE.inspect("brand-console");

    browser.forget();
    browser.open(CONSOLE.node().https().origin());
    browser.see(".door h1", "Staffetta");
    enterLogin("boss@branded.example");
    browser.see(".door h1:has(.logo)", name);
    CONSOLE.inspect("brand-login");
    browser.click(".door .first");
    browser.see(".folders .mark:has(.logo)", name);
    browser.see(".empty");
    CONSOLE.inspect("brand-webmail");
  }

  @Test
  void supportReadsWithoutATraceInTheMailUntilTheUserEndsIt() throws Exception {
    Browser browser = CONSOLE.browser();
    CONSOLE.logInToNewDomain("helped.example", "boss", "ann");
    CONSOLE
        .node()
        .root()
        .ok(
            "PATCH /v1/domains/helped.example/settings",
            "{'settings':{'support-access':'administrators'}}");
    CONSOLE.go("accounts/ann@helped.example");
    browser.click("main button", "Support access");
    CONSOLE.fill("reason", "Ticket <b>42</b>");
    CONSOLE.inspect("support-form");
    browser.click("dialog .first");
    String link = browser.see("dialog a").getDomAttribute("href");
    CONSOLE.inspect("support-link");
    browser.open(link);
    browser.see(".door");
    CONSOLE.inspect("support-open");
    browser.click(".door .first");
    browser.see(".support", "You are viewing ann@helped.example");
    browser.click(".row a", "Support access");
    browser.see(".text", "Opened by: boss@helped.example");
    browser.pressKey("c#");
    assertThat(browser.all(".compose, dialog")).isEmpty();
    CONSOLE.inspect("support-reading");
    browser.click(".user");
    browser.see(".away .first:disabled");
    CONSOLE.inspect("support-settings");

    browser.forget();
    browser.open(CONSOLE.node().https().origin());
    enterLogin("ann@helped.example");
    browser.click(".door .first");
    browser.see(".row.unseen-mail", "Support access");
    browser.see(".support", "Ticket <b>42</b>");
    CONSOLE.inspect("support-user");
    browser.click(".support button");
    browser.seeNo(".support", "");
  }

  private static void enterLogin(String address) {
    CONSOLE.browser().write("input[name=address]", address);
    CONSOLE.browser().write("input[name=password]", TestNode.PASSWORD);
  }
}
