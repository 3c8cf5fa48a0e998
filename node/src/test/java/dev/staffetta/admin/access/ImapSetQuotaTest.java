package dev.staffetta.admin.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.admin.ApiClient;
import dev.staffetta.admin.TenantNodeFixture;
import dev.staffetta.client.ImapClient;
import dev.staffetta.config.ListenerService;
import dev.staffetta.node.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** SETQUOTA (RFC 9208 4.1.3) follows the rules of the admin API. */
class ImapSetQuotaTest {
  @RegisterExtension static final TenantNodeFixture NODE = new TenantNodeFixture();

  @Test
  void anAdministratorSetsAndRemovesQuotasWithAnAuditRecord() throws IOException {
    ApiClient api = tenant("setquota.example");
    try (ImapClient boss = logIn("boss@setquota.example", TestNode.PASSWORD)) {
      assertThat(boss.ok("SETQUOTA ann@setquota.example (storage 512)").untagged())
          .containsExactly("* QUOTA ann@setquota.example (STORAGE 0 512)");
      assertThat(api.ok("GET /v1/accounts/ann@setquota.example/quota").path("limit").asLong())
          .isEqualTo(512 * 1024);
      assertThat(boss.ok("GETQUOTA ann@setquota.example").untagged())
          .containsExactly("* QUOTA ann@setquota.example (STORAGE 0 512)");
      assertThat(
              api.ok("GET /v1/audit?domain=setquota.example")
                  .findParents("action")
                  .get(0)
                  .toString())
          .contains(
              "boss@setquota.example",
              "setQuota",
              "ann@setquota.example",
              "524288",
              "imap",
              "127.0.0.1");

      boss.ok("SETQUOTA account (STORAGE 0)");
      assertThat(
              boss.tryAppend("INBOX", "", "Subject: x\r\n\r\n".getBytes(StandardCharsets.UTF_8))
                  .tagged())
          .contains("NO [OVERQUOTA]");
      boss.ok("SETQUOTA account ()");
      assertThat(boss.ok("GETQUOTAROOT INBOX").untagged()).containsExactly("* QUOTAROOT \"INBOX\"");

      assertThat(boss.command("SETQUOTA account (MESSAGE 5)").tagged()).contains("NO [CANNOT]");
      for (String root : List.of("nobody@setquota.example", "\"\"", "\"..\"", "\"a/b?c\"")) {
        assertThat(boss.command("SETQUOTA " + root + " (STORAGE 5)").tagged())
            .contains("NO [NONEXISTENT]");
      }
    }
  }

  @Test
  void setQuotaIsDeniedToUsersAppPasswordsAndOtherDomainsAdministrators() throws IOException {
    ApiClient api = tenant("noperm.example");
    NODE.tenant("beyond.example");
    NODE.node().addAccount("both@noperm.example", TestNode.PASSWORD);
    NODE.root().ok("PUT /v1/domains/beyond.example/administrators/both@noperm.example");
    String appPassword =
        api.ok("POST /v1/accounts/boss@noperm.example/app-passwords", "{'name':'phone'}")
            .path("password")
            .asText();
    try (ImapClient user = logIn("ann@noperm.example", TestNode.PASSWORD);
        ImapClient phone = logIn("boss@noperm.example", appPassword);
        ImapClient boss = logIn("boss@noperm.example", TestNode.PASSWORD)) {
      assertDenied(user, "SETQUOTA account (STORAGE 5)");
      assertDenied(user, "GETQUOTA boss@noperm.example");
      assertDenied(phone, "SETQUOTA account (STORAGE 5)");
      assertDenied(phone, "GETQUOTA ann@noperm.example");
      assertDenied(boss, "SETQUOTA alice@example.com (STORAGE 5)");
      assertDenied(boss, "GETQUOTA nobody@example.com");
      assertDenied(boss, "SETQUOTA both@noperm.example (STORAGE 5)");
      assertThat(
              api.ok("GET /v1/audit?domain=noperm.example").findParents("action").get(0).toString())
          .contains("setQuota", "denied");

      api.ok("DELETE /v1/domains/noperm.example/administrators/boss@noperm.example");
      assertDenied(boss, "SETQUOTA account (STORAGE 5)");
      assertThat(boss.ok("GETQUOTAROOT INBOX").untagged()).hasSize(1);
    }
  }

  private static void assertDenied(ImapClient client, String command) throws IOException {
    assertThat(client.command(command).tagged()).as(command).contains("NO [NOPERM]");
  }

  private static ApiClient tenant(String domain) {
    ApiClient token = NODE.tenant(domain, "boss", "ann");
    token.ok("PUT /v1/domains/" + domain + "/administrators/boss@" + domain);
    return token;
  }

  private static ImapClient logIn(String user, String password) throws IOException {
    ImapClient client =
        new ImapClient(NODE.node().port(ListenerService.IMAP), Duration.ofMinutes(1));
    client.login(user, password);
    return client;
  }
}
