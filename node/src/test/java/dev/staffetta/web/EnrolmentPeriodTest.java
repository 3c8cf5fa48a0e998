package dev.staffetta.web;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.admin.ApiClient;
import dev.staffetta.admin.TenantNodeFixture;
import dev.staffetta.node.TestNode;
import dev.staffetta.sharding.Feature;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A user who has let the time for setting up a required second factor pass. */
class EnrolmentPeriodTest {
  @RegisterExtension
  static final TenantNodeFixture NODE =
      TenantNodeFixture.unfinalized(Feature.HOLDER_EPOCHS.level() - 1);

  @Test
  void thePeriodEndsOnlyOnceAnAdministratorCanReopenIt() throws Exception {
    ApiClient tenant = NODE.tenant("late.example", "ann");
    PasskeyUser ann = PasskeyUser.of(NODE.https(), "ann@late.example");
    assertThat(PasskeyUser.isLoggedIn(ann.session(ann.tryPassword("")))).isTrue();
    String since = Long.toString(Instant.now().minus(Duration.ofDays(30)).toEpochMilli());
    TestNode.await(
        NODE.node()
            .mail()
            .domainSettings()
            .change("late.example", Map.of("two-factor", "required", "two-factor-since", since)));
    assertThat(beginEnrolment(ann)).contains("secret");

    NODE.root().ok("POST /v1/upgrade/finalize", "{}");
    assertThat(beginEnrolment(ann)).contains("ask your administrator for a password link");

    tenant.ok(
        "PUT /v1/accounts/ann@late.example/password", "{'password':'" + TestNode.PASSWORD + "'}");
    assertThat(beginEnrolment(ann)).contains("secret");
  }

  private static String beginEnrolment(PasskeyUser user) {
    return user.web().send("POST /login/enrolment/totp", "{" + user.credentials() + "}").body();
  }
}
