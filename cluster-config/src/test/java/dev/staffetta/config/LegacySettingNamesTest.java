package dev.staffetta.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LegacySettingNamesTest {
  /** Enables the sections whose other keys are read only when they are in use. */
  private static final String OPTIONAL_SECTIONS =
      """
      staffetta.incoming.rspamd.url = "http://127.0.0.1:11333"
      staffetta.accounts.ldap { servers = ["ldaps://ldap.example.com"], base = "dc=example" }
      """;

  @ParameterizedTest
  @CsvSource({
    "cluster.lonely-after, cluster.rejoin-after, 41s",
    "cluster.founding-patience, cluster.founding-timeout, 41s",
    "incoming.junk-from, incoming.junk-threshold, 7",
    "incoming.refuse-from, incoming.reject-threshold, 17",
    "incoming.longest-wait, incoming.max-tarpit-delay, 41s",
    "incoming.defer-once, incoming.greylisting, true",
    "incoming.rspamd.needed, incoming.rspamd.required, true",
    "jmap.max-uploaded, jmap.max-upload-bytes-per-hour, 3G",
    "store.raft.cut-after-bytes, store.raft.truncate-after-bytes, 41M",
    "store.transfers.at-once, store.transfers.max-concurrent, 7",
    "store.transfers.room-factor, store.transfers.free-space-factor, 2.5",
    "accounts.remind-after, accounts.retry-interval, 41s",
    "accounts.page-login, accounts.web-session-lifetime, 41d",
    "accounts.ldap.remember, accounts.ldap.offline-cache-ttl, 41d",
    "accounts.ldap.login-lasts, accounts.ldap.session-lifetime, 41h",
    "accounts.submission.write-every, accounts.submission.persist-every, 7",
    "accounts.throttle.forget, accounts.throttle.decay-interval, 41s",
    "accounts.throttle.waiting, accounts.throttle.max-delayed-attempts, 7",
    "mailboxes.max-copied, mailboxes.max-messages-per-copy, 7",
    "mailboxes.removed-at-a-time, mailboxes.expunge-batch-size, 7",
    "mailboxes.flagged-at-a-time, mailboxes.flag-batch-size, 7",
    "mailboxes.remind-after, mailboxes.retry-interval, 41s",
    "delivery.attempt, delivery.attempt-timeout, 7s",
    "delivery.pause, delivery.retry-delay, 7ms",
    "delivery.finishing, delivery.partial-delivery-timeout, 41s"
  })
  void aFormerNameHasTheSameEffectAsTheCurrentOne(String former, String current, String value)
      throws Exception {
    String template = OPTIONAL_SECTIONS + "staffetta.%s = %s";
    assertThat(SettingsLoader.parse(template.formatted(former, value)))
        .isEqualTo(SettingsLoader.parse(template.formatted(current, value)))
        .isNotEqualTo(SettingsLoader.parse(OPTIONAL_SECTIONS));
  }

  @Test
  void legacyNamesWorkForSectionsAndInsidePerDomainBlocks() throws Exception {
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
  void valueSetUnderALegacyNameCanBeReferencedByTheCurrentName() throws Exception {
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
