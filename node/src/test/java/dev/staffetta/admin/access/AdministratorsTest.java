package dev.staffetta.admin.access;

import static dev.staffetta.node.TestNode.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.admin.ApiClient;
import dev.staffetta.admin.TenantNodeFixture;
import dev.staffetta.web.BrowserSession;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Accounts that administer domains, and their console sessions, on a real node. */
class AdministratorsTest {
  @RegisterExtension static final TenantNodeFixture NODE = new TenantNodeFixture();

  private static final String WHO = "GET /v1/session";

  /** Adds a domain whose account {@code boss} administers it. */
  private static ApiClient tenant(String domain) {
    ApiClient token = NODE.tenant(domain, "boss");
    token.ok("PUT " + grant(domain));
    return token;
  }

  private static String grant(String domain) {
    return "/v1/domains/" + domain + "/administrators/boss@" + domain;
  }

  @Test
  void onlyAnAdministratorsOwnPasswordOpensTheConsole() {
    String appPassword =
        tenant("login.example")
            .ok("POST /v1/accounts/boss@login.example/app-passwords", "{'name':'phone'}")
            .path("password")
            .asText();

    assertThat(NODE.tryLogIn("boss@login.example", "wrong", "").statusCode()).isEqualTo(403);
    assertThat(NODE.tryLogIn("boss@login.example", appPassword, "").body())
        .contains("app passwords cannot");
    assertThat(NODE.tryLogIn("alice@example.com", PASSWORD, "").body())
        .contains("administers no domain");
    assertThat(NODE.tryLogIn("boss@login.example", PASSWORD, "").headers().allValues("Set-Cookie"))
        .singleElement()
        .asString()
        .contains("Secure", "HttpOnly", "SameSite=Strict");
  }

  @Test
  void anAccountWithTotpNeedsItsCode() throws Exception {
    tenant("totp.example");
    String recoveryCode =
        BrowserSession.logIn(NODE.web(), "boss@totp.example").enableTotp().get(0).asText();

    HttpResponse<String> withoutCode = NODE.tryLogIn("boss@totp.example", PASSWORD, "");

    assertThat(withoutCode.body())
        .isEqualTo("{\"codeRequired\":true,\"enrolmentRequired\":false,\"hasPasskey\":false}");
    assertThat(withoutCode.headers().allValues("Set-Cookie")).isEmpty();
    assertThat(
            NODE.tryLogIn("boss@totp.example", PASSWORD, recoveryCode)
                .headers()
                .allValues("Set-Cookie"))
        .hasSize(1);
  }

  @Test
  void aSessionCountsOnlyFromTheConsoleOverHttpsUntilLogout() {
    tenant("csrf.example");
    ApiClient session = NODE.logIn("boss@csrf.example");
    String cookie = session.headers().get("Cookie");
    String login = "{'address':'boss@csrf.example','password':'" + PASSWORD + "'}";
    ApiClient plain = NODE.anonymous().with(ConsoleCookie.CSRF_HEADER, "1");

    assertThat(session.ok(WHO).path("name").asText()).isEqualTo("boss@csrf.example");
    assertThat(NODE.https().with("Cookie", cookie).status(WHO)).isEqualTo(401);
    assertThat(session.with("Sec-Fetch-Site", "same-site").status(WHO)).isEqualTo(401);
    assertThat(plain.with("Cookie", cookie).status(WHO)).isEqualTo(401);
    assertThat(NODE.https().status("POST /v1/session", login)).isEqualTo(403);
    assertThat(plain.status("POST /v1/session", login)).isEqualTo(403);
    assertThat(NODE.console().send("POST /v1/session", " ".repeat(70_000) + login).body())
        .contains("larger than 65536 bytes");
    session.ok("DELETE /v1/session");
    assertThat(session.status(WHO)).isEqualTo(401);
  }

  @Test
  void aDemotedAccountLosesItsSessionAndItsTokensForGood() {
    ApiClient tenant = tenant("demoted.example");
    ApiClient session = NODE.logIn("boss@demoted.example");
    ApiClient issued = session.issue("{'name':'script'}");
    issued.ok(WHO);

    tenant.ok("DELETE " + grant("demoted.example"));

    assertThat(List.of(session.status(WHO), issued.status(WHO))).containsOnly(401);
    tenant.ok("PUT " + grant("demoted.example"));
    assertThat(issued.status(WHO)).isEqualTo(401);
  }

  @Test
  void aSuspendedAccountLosesItsSessionAndItsTokens() {
    ApiClient tenant = tenant("suspended.example");
    ApiClient session = NODE.logIn("boss@suspended.example");
    ApiClient issued = session.issue("{'name':'script'}");

    tenant.ok("PUT /v1/accounts/boss@suspended.example/suspension", "{}");

    assertThat(List.of(session.status(WHO), issued.status(WHO))).containsOnly(401);
    assertThat(NODE.tryLogIn("boss@suspended.example", PASSWORD, "").statusCode()).isEqualTo(403);
  }

  @Test
  void aTenantEscapesNoSuspensionOfTheOperator() {
    NODE.tenant("unpaid.example", "ann", "bob");
    NODE.tenant("paid.example", "spammer");
    ApiClient root = NODE.root();
    ApiClient both = root.issue("{'name':'both','domains':['unpaid.example','paid.example']}");
    root.ok("PUT /v1/domains/unpaid.example/suspension", "{}");
    root.ok("PUT /v1/accounts/spammer@paid.example/suspension", "{}");
    String undelete = "POST /v1/accounts/ann@unpaid.example/undelete";

    both.ok("DELETE /v1/accounts/ann@unpaid.example");

    assertThat(
            List.of(
                both.status(undelete, "{'as':'ann@paid.example'}"),
                both.status(
                    "POST /v1/accounts/bob@unpaid.example/rename", "{'to':'bob@paid.example'}"),
                both.status(
                    "POST /v1/accounts/spammer@paid.example/rename", "{'to':'old@paid.example'}"),
                both.status("DELETE /v1/accounts/spammer@paid.example")))
        .containsOnly(403);
    both.ok(undelete, "{'as':'anne@unpaid.example'}");
  }

  @Test
  void aTenantMovesNoAccountOutOfAHeldDomain() {
    NODE.tenant("onhold.example", "ann", "bob");
    NODE.tenant("clean.example");
    ApiClient both =
        NODE.root().issue("{'name':'two','domains':['onhold.example','clean.example']}");
    NODE.root().ok("POST /v1/holds/onhold.example", "{'reason':'spam'}");
    both.ok("DELETE /v1/accounts/ann@onhold.example");

    List<Integer> statuses =
        List.of(
            both.status(
                "POST /v1/accounts/ann@onhold.example/undelete", "{'as':'ann@clean.example'}"),
            both.status(
                "POST /v1/accounts/bob@onhold.example/rename", "{'to':'bob@clean.example'}"));

    NODE.root().ok("POST /v1/holds/onhold.example/release", "{}");
    assertThat(statuses).containsOnly(403);
  }

  @Test
  void aRenamedAccountStaysAdministratorAndIsShownByItsNewAddress() {
    ApiClient tenant = tenant("renamed.example");
    NODE.logIn("boss@renamed.example").ok("PUT /v1/accounts/boss@renamed.example/quota", "{}");

    tenant.ok("POST /v1/accounts/boss@renamed.example/rename", "{'to':'chief@renamed.example'}");

    assertThat(NODE.logIn("chief@renamed.example").ok("GET /v1/audit").path("records"))
        .filteredOn(record -> record.path("action").asText().equals("setQuota"))
        .map(record -> record.path("actor").asText() + " " + record.path("account").asText())
        .containsExactly("chief@renamed.example chief@renamed.example");
  }

  @Test
  void theNextOwnerOfAnAddressIsNoAdministrator() {
    ApiClient tenant = tenant("removed.example");
    ApiClient session = NODE.logIn("boss@removed.example");
    ApiClient issued = session.issue("{'name':'script'}");

    tenant.ok("DELETE /v1/accounts/boss@removed.example");
    NODE.node().addAccount("boss@removed.example", PASSWORD);

    assertThat(List.of(session.status(WHO), issued.status(WHO))).containsOnly(401);
    assertThat(NODE.tryLogIn("boss@removed.example", PASSWORD, "").statusCode()).isEqualTo(403);
    assertThat(tenant.ok("GET /v1/domains/removed.example/administrators")).isEmpty();
  }

  @Test
  void aTenantCannotTakeOverAnAccountThatAdministersMoreDomains() {
    ApiClient tenant = tenant("wider.example");
    String account = "/v1/accounts/boss@wider.example";
    tenant.ok("DELETE " + account + "/two-factor");

    NODE.root().ok("PUT /v1/domains/example.com/administrators/boss@wider.example");

    assertThat(tenant.status("PUT " + account + "/password", "{'password':'mine'}")).isEqualTo(403);
    assertThat(tenant.status("DELETE " + account + "/two-factor")).isEqualTo(403);
    assertThat(tenant.status("POST " + account + "/app-passwords", "{'name':'x'}")).isEqualTo(403);
    tenant.ok("GET " + account + "/quota");
  }

  @Test
  void aRoleEndsWithTheTokenThatHasLastAddedIt() {
    ApiClient tenant = NODE.tenant("rotated.example", "boss");
    tenant.issue("{'name':'old'}").ok("PUT " + grant("rotated.example"));
    tenant.issue("{'name':'new'}").ok("PUT " + grant("rotated.example"));
    tenant.issue("{'name':'day','expires':'1d'}").ok("PUT " + grant("rotated.example"));
    ApiClient session = NODE.logIn("boss@rotated.example");

    tenant.ok("DELETE /v1/tokens/day");
    tenant.ok("DELETE /v1/tokens/old");
    session.ok(WHO);
    tenant.ok("DELETE /v1/tokens/new");
    assertThat(session.status(WHO)).isEqualTo(401);
  }

  @Test
  void whoeverRemovesTheirGrantorKeepsTheirRoleButIsListedWhenThatOneIsSecured() {
    String domain = "heirs.example";
    ApiClient tenant = NODE.tenant(domain, "boss", "heir");
    tenant.issue("{'name':'first'}").ok("PUT " + grant(domain));
    NODE.logIn("boss@" + domain)
        .issue("{'name':'script'}")
        .ok("PUT " + grant(domain).replace("boss", "heir"));
    ApiClient heir = NODE.logIn("heir@" + domain);

    for (String method : List.of("DELETE ", "PUT ")) {
      heir.ok(method + grant(domain));
      assertThat(tenant.ok("POST /v1/accounts/boss@" + domain + "/secure", "{}").toString())
          .containsOnlyOnce("heir@" + domain + " administers");
    }
    heir.ok(WHO);
    tenant.ok("DELETE /v1/tokens/first");
    assertThat(heir.status(WHO)).isEqualTo(401);
  }

  @Test
  void anAdministratorGrantExpiresWithTheTokenThatMadeIt() {
    ApiClient expiring = NODE.tenant("term.example", "boss").issue("{'name':'day','expires':'1d'}");

    expiring.ok("PUT " + grant("term.example"));

    assertThat(NODE.logIn("boss@term.example").ok(WHO).path("expires").asText())
        .isEqualTo(expiring.ok(WHO).path("expires").asText())
        .endsWith("Z");
  }
}
