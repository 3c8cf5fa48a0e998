package dev.staffetta.admin.account;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.account.auth.AccountAuthorities;
import dev.staffetta.admin.ApiClient;
import dev.staffetta.admin.TenantNodeFixture;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Authority;
import dev.staffetta.model.Suspension;
import dev.staffetta.node.TestNode;
import dev.staffetta.ports.Authorities;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Suspending and securing an account while the previous release may still take over. */
@Tag("release")
class UnfinalizedSuspensionTest {
  @RegisterExtension static final TenantNodeFixture NODE = TenantNodeFixture.unfinalized();

  private static final String PATH = "/v1/accounts/ann@old.example/suspension";

  @Test
  void anAccountHasOneSuspensionInTheFormOfThePreviousRelease() {
    ApiClient tenant = NODE.tenant("old.example", "ann");
    tenant.ok("PUT " + PATH);
    assertThat(stored()).contains(new Suspension(false, false));

    NODE.root().ok("PUT " + PATH, "{'inbound':'defer'}");
    assertThat(stored()).contains(new Suspension(true, true));
    assertThat(tenant.status("PUT " + PATH)).isEqualTo(403);
    assertThat(tenant.status("DELETE " + PATH + "?by=scim")).isEqualTo(403);

    NODE.root().ok("DELETE " + PATH);
    assertThat(stored()).isEmpty();

    tenant.ok("PUT " + PATH);
    NODE.root().ok("DELETE " + PATH);
    assertThat(stored()).as("the operator lifts the tenant's, as before").isEmpty();
  }

  @Test
  void securingAnAccountEndsItsStoredAuthority() {
    ApiClient tenant = NODE.tenant("stolen.example", "eve");
    AccountAuthorities authorities = NODE.node().mail().authorities();
    Authority stored =
        TestNode.await(authorities.current(new AccountId("eve@stolen.example")))
            .outlivingCredential();

    tenant.ok("POST /v1/accounts/eve@stolen.example/secure", "{}");

    assertThat(TestNode.await(authorities.check(stored))).isEqualTo(Authorities.Status.ENDED);
  }

  private static Optional<Suspension> stored() {
    return TestNode.await(
        NODE.node().mail().identities().suspensions().of(new AccountId("ann@old.example")));
  }
}
