package dev.staffetta.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;

class EffectiveSettingsTest {
  @Test
  void secretsAreRedactedAndTheRestIsShown() throws InvalidSettingsException {
    EffectiveSettings.Redacted redacted =
        SettingsLoader.parse(
                """
                staffetta {
                  node.name = mail7
                  store.write-timeout = 12s
                  delivery.forwarding-key = 1234567890123456
                  incoming.lists { "accesskey.dnsbl.example" { weight = 7 } }
                  relay.routes {
                    "*" { host = smart.example, tls = required, user = relayuser, password = relaypass }
                  }
                }
                """)
            .effective()
            .redacted();

    assertThat(redacted.text().lines())
        .contains(
            "staffetta.node.name = \"mail7\"  # changed",
            "staffetta.store.write-timeout = \"12s\"  # changed",
            "staffetta.store.replicas = 3",
            "staffetta.delivery.forwarding-key = <redacted>  # changed",
            "staffetta.incoming.lists.\"<redacted>\".weight = 7  # changed",
            "staffetta.relay.routes.\"*\".host = \"smart.example\"  # changed");
    assertThat(redacted.secrets())
        .containsExactlyInAnyOrder(
            "1234567890123456", "accesskey.dnsbl.example", "relayuser", "relaypass");
    assertThat(redacted.text()).doesNotContain(redacted.secrets());
  }

  @Test
  void aDefaultFromTheEnvironmentIsRedacted() {
    Config defaults = ConfigFactory.parseString("token = ${PATH}").resolve();

    assertThat(new EffectiveSettings(defaults).redacted(defaults).text())
        .isEqualTo("staffetta.token = <redacted>\n");
  }

  @Test
  void aNewSettingIsRedactedUnlessItIsAQuantity() {
    EffectiveSettings.Redacted redacted =
        new EffectiveSettings(
                ConfigFactory.parseString(
                    """
                    a { text = hunter2, pin = 4711, list = [hunter3], size = 5M, named.hunter4.b = 4712 }
                    relay.routes.x.token = 4713
                    """))
            .redacted(
                ConfigFactory.parseString(
                    """
                    a { text = "", pin = "", list = [], size = 1M, named {} }
                    relay.routes {}
                    """));

    assertThat(redacted.text()).doesNotContain("hunter", "471").contains("a.size = \"5M\"");
  }
}
