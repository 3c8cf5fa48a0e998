package dev.staffetta.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LegacySettingNamesTest {
  @Test
  void formerNamesOfSectionsAndBelowThoseThatAnOperatorNamesGoOnWorking() throws Exception {
    Settings settings =
        SettingsLoader.parse(
            """
            staffetta {
              admin.host = 127.0.0.2
              relay.tls.report { organization = "A Ltd", contact = "a@example.com" }
              relay.tls.reports.from = "b@example.com"
              relay.limits.by-domain { "example.org" { messages-a-minute = 7 } }
            }
            """);
    assertThat(settings.admin().address()).isEqualTo("127.0.0.2");
    assertThat(settings.relay().tls().report().orElseThrow().organization()).isEqualTo("A Ltd");
    assertThat(settings.relay().limits().of("example.org").messagesPerMinute()).isEqualTo(7);
  }

  @Test
  void aFormerNameMayBeReferredTo() throws Exception {
    Settings settings =
        SettingsLoader.parse(
            """
            staffetta.store.raft.host = ${staffetta.admin.host}
            staffetta.admin.address = 127.0.0.3
            """);
    assertThat(settings.store().raft().host()).isEqualTo("127.0.0.3");
  }

  @Test
  void whatStandsUnderAFormerNameMayBeReferredToByTodays() throws Exception {
    Settings settings =
        SettingsLoader.parse(
            """
            staffetta.admin.host = 127.0.0.4
            staffetta.store.raft.host = ${staffetta.admin.address}
            staffetta.relay.tls.report { organization = "A Ltd", contact = "a@example.com" }
            staffetta.relay.tls.reports.from = "b@example.com"
            staffetta.incoming.reports = ${staffetta.relay.tls.reports}
            """);
    assertThat(settings.store().raft().host()).isEqualTo("127.0.0.4");
    assertThat(settings.incoming().reports()).isEqualTo(settings.relay().tls().report());
    assertThat(settings.incoming().reports()).isPresent();
  }
}
