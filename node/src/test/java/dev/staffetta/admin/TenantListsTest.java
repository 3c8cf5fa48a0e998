package dev.staffetta.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.admin.endpoint.DirectoryListRoute;
import dev.staffetta.node.TestNode;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TenantListsTest {
  @RegisterExtension static final TenantNodeFixture NODE = new TenantNodeFixture();

  @Test
  void anAdministratorPagesThroughTheirDomainsAndNoOther() {
    for (String domain : List.of("page1.example", "page2.example", "page3.example")) {
      NODE.root()
          .ok(
              "POST /v1/accounts/import?make-domains=true",
              "a@%1$s,%2$s\nb@%1$s,%2$s".formatted(domain, TestNode.PASSWORD));
    }
    ApiClient tenant =
        NODE.root().issue("{'name':'pager','domains':['page1.example','page3.example']}");

    for (int limit = 1; limit <= 4; limit++) {
      List<String> listed = new ArrayList<>();
      Optional<String> cursor = Optional.of("");
      while (cursor.isPresent()) {
        HttpResponse<String> page =
            tenant.send("GET /v1/accounts?limit=" + limit + "&after=" + cursor.get(), "");
        listed.addAll(List.of(AdminJson.read(page.body(), String[].class)));
        cursor = page.headers().firstValue(DirectoryListRoute.NEXT_CURSOR);
      }
      assertThat(listed)
          .containsExactly(
              "a@page1.example", "b@page1.example", "a@page3.example", "b@page3.example");
    }
    assertThat(tenant.ok("GET /v1/accounts?prefix=a@page2")).isEmpty();
    assertThat(tenant.ok("GET /v1/domains?prefix=page")).hasSize(2);
  }

  @Test
  void aListNamesAnotherTenantsAccountAsASenderInOneSpellingOnly() {
    ApiClient tenant = NODE.tenant("poster1.example", "ann");
    NODE.tenant("poster2.example", "ceo");
    tenant.ok("PUT /v1/aliases/news@poster1.example", "{'targets':['ann@poster1.example']}");
    String change = "PATCH /v1/aliases/news@poster1.example/list";

    assertThat(tenant.status(change, "{'senders':['ceo+1@poster2.example']}")).isEqualTo(403);
    assertThat(
            tenant
                .ok(
                    change,
                    "{'senders':['CEO@poster2.example','Ceo@poster2.example','x+y@far.example']}")
                .at("/list/senders"))
        .map(sender -> sender.asText())
        .containsExactly("ceo@poster2.example", "x+y@far.example");
  }
}
