package dev.staffetta.recall;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.admin.ApiClient;
import dev.staffetta.admin.TenantNodeFixture;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("release")
class UnfinalizedSpamAdministrationTest {
  @RegisterExtension static final TenantNodeFixture NODE = TenantNodeFixture.unfinalized();

  @Test
  void nothingIsStoredThatThePreviousReleaseDoesNotKnow() throws Exception {
    ApiClient admin = NODE.tenant("early.example", "ann");
    String domain = "/v1/domains/early.example";
    MailFixture mail = new MailFixture(NODE.node());
    // Mail from a domain that cannot receive mail would go to Junk.
    NODE.dns().add("a.example", "A", "192.0.2.1");

    for (String setting : List.of("'spam-threshold':'3'", "'spam-sharing':'off'")) {
      assertThat(admin.status("PATCH " + domain + "/settings", "{'settings':{" + setting + "}}"))
          .isEqualTo(503);
    }
    assertThat(admin.status("PUT " + domain + "/senders/a.example", "{'list':'blocked'}"))
        .isEqualTo(503);
    assertThat(admin.status("POST " + domain + "/recalls", "{'sender':'a.example'}"))
        .isEqualTo(503);

    assertThat(admin.ok("GET " + domain + "/senders").path("blocked")).isEmpty();
    assertThat(admin.ok("GET " + domain + "/recalls").path("recalls")).isEmpty();
    assertThat(mail.storedKeys("early.example")).isEmpty();
    mail.send("x@a.example", "1@x", "Hello", "ann@early.example");
    assertThat(mail.subjects("ann@early.example", "INBOX")).containsExactly("Hello");
  }
}
