package dev.staffetta.admin.account;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.admin.ApiClient;
import dev.staffetta.admin.TenantNodeFixture;
import dev.staffetta.client.ImapClient;
import dev.staffetta.config.ListenerService;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PasswordLinkTest {
  @RegisterExtension static final TenantNodeFixture NODE = new TenantNodeFixture();

  private static final String CHOSEN = "chosen by the user";

  @Test
  void anInvitationSetsThePasswordOnce() throws Exception {
    ApiClient tenant = NODE.tenant("invited.example");
    tenant.ok("PUT /v1/accounts/ada@invited.example", "{'invite':true}");
    String token = link(tenant, "ada@invited.example");
    String secret = token.substring(token.indexOf('.') + 1);

    assertThat(redeem(token, "short")).isEqualTo(403);
    assertThat(List.of("", "aaaaa." + secret, token.replace(secret, "a".repeat(43))))
        .allMatch(wrong -> redeem(wrong, CHOSEN) == 404);
    assertThat(IntStream.range(0, 3).parallel().map(i -> redeem(token, CHOSEN)))
        .containsExactlyInAnyOrder(204, 404, 404);

    try (ImapClient imap =
        new ImapClient(NODE.node().port(ListenerService.IMAP), Duration.ofMinutes(1))) {
      imap.ok("LOGIN ada@invited.example \"" + CHOSEN + "\"");
    }
    assertThat(tenant.ok("GET /v1/audit").toString())
        .contains("createPasswordLink", "usePasswordLink")
        .doesNotContain(secret);
  }

  @Test
  void aLinkEndsWithANewLinkOrPasswordAndWithItsIssuersAuthority() {
    ApiClient tenant = NODE.tenant("ended.example", "ada", "boss");
    NODE.tenant("beyond.example");
    String ada = "ada@ended.example";
    tenant.ok("PUT /v1/domains/ended.example/administrators/boss@ended.example");
    assertEnds(
        link(NODE.logIn("boss@ended.example"), ada),
        () -> tenant.ok("POST /v1/accounts/boss@ended.example/secure", "{}"));

    assertEnds(link(tenant, ada), () -> link(tenant, ada));
    assertEnds(link(tenant, ada), () -> tenant.ok("DELETE /v1/accounts/" + ada + "/password-link"));
    assertEnds(link(tenant, ada), () -> tenant.ok("POST /v1/accounts/" + ada + "/secure", "{}"));
    assertEnds(
        link(tenant.issue("{'name':'leaver'}"), ada), () -> tenant.ok("DELETE /v1/tokens/leaver"));
    assertEnds(
        link(tenant, ada),
        () -> NODE.root().ok("PUT /v1/domains/beyond.example/administrators/" + ada));
    assertThat(NODE.root().ok("GET /v1/accounts/" + ada + "/password-link").hasNonNull("expires"))
        .as("a link that could work again stays visible")
        .isTrue();
  }

  @Test
  @Tag("release")
  void aLinkDoesNotOutliveItsTimeOrItsAccount() {
    ApiClient tenant = NODE.tenant("gone.example", "ada", "bob", "eve");
    String brief =
        tokenOf(tenant.ok("POST /v1/accounts/eve@gone.example/password-link", "{'expires':'1s'}"));

    assertEnds(
        link(tenant, "ada@gone.example"),
        () -> tenant.ok("POST /v1/accounts/ada@gone.example/rename", "{'to':'new@gone.example'}"));
    assertEnds(
        link(tenant, "bob@gone.example"),
        () -> {
          tenant.ok("DELETE /v1/accounts/bob@gone.example");
          tenant.ok("POST /v1/accounts/bob@gone.example/undelete", "{}");
        });
    // A removal waits for the lookup lease, which is longer than a second.
    assertThat(redeem(brief, CHOSEN)).isEqualTo(404);
    tenant.ok("PUT /v1/accounts/eve@gone.example/suspension", "{}");
    assertThat(redeem(link(tenant, "eve@gone.example"), CHOSEN)).isEqualTo(403);
  }

  @Test
  void aFirstLinkKeepsWhatWasPreparedUnlessTheAccountHasARole() {
    ApiClient tenant = NODE.tenant("prepared.example");
    NODE.tenant("broader.example");
    for (String user : List.of("ada", "bob")) {
      tenant.ok("PUT /v1/accounts/" + user + "@prepared.example", "{'invite':true}");
      tenant.ok(
          "POST /v1/accounts/" + user + "@prepared.example/app-passwords", "{'name':'Phone'}");
    }
    String roles = "/v1/domains/broader.example/administrators";
    NODE.root().ok("PUT " + roles + "/bob@prepared.example");

    assertThat(redeem(link(NODE.root(), "ada@prepared.example"), CHOSEN)).isEqualTo(204);
    assertThat(redeem(link(NODE.root(), "bob@prepared.example"), CHOSEN)).isEqualTo(204);
    NODE.root().ok("PUT " + roles + "/ada@prepared.example");

    assertThat(NODE.root().ok("GET /v1/accounts/ada@prepared.example/app-passwords")).hasSize(1);
    assertThat(NODE.root().ok("GET /v1/accounts/bob@prepared.example/app-passwords")).isEmpty();
    assertThat(NODE.root().ok("GET " + roles).findValuesAsText("state"))
        .containsExactly("needs-password", "active");
  }

  private static void assertEnds(String token, Runnable event) {
    page().ok("POST /password", "{'token':'" + token + "'}");
    event.run();
    assertThat(redeem(token, CHOSEN)).isEqualTo(404);
  }

  private static String link(ApiClient issuer, String address) {
    return tokenOf(issuer.ok("POST /v1/accounts/" + address + "/password-link", "{}"));
  }

  private static String tokenOf(JsonNode link) {
    return URI.create(link.path("url").asText()).getFragment();
  }

  private static int redeem(String token, String password) {
    return page()
        .status("PUT /password", "{'token':'%s','password':'%s'}".formatted(token, password));
  }

  private static ApiClient page() {
    return NODE.https().with("Content-Type", "application/json");
  }
}
