package dev.staffetta.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps former setting names to the current ones, so that older settings files keep working. */
final class LegacySettingNames {
  private static final Logger log = LoggerFactory.getLogger(LegacySettingNames.class);

  /** The path segment that stands for a name chosen by the operator. */
  private static final String WILDCARD = ".*.";

  private static final Map<String, String> CURRENT_NAMES =
      Map.ofEntries(
          Map.entry("smtp.max-command-line", "smtp.max-line-size"),
          Map.entry("smtp.max-faults", "smtp.max-bad-commands"),
          Map.entry("smtp.max-failed-authentications", "smtp.max-failed-logins"),
          Map.entry("pop3.max-line-length", "pop3.max-line-size"),
          Map.entry("pop3.max-errors", "pop3.max-bad-commands"),
          Map.entry("incoming.rspamd.max-bytes", "incoming.rspamd.max-message-size"),
          Map.entry("accounts.max-folder-name-length", "accounts.max-folder-name-size"),
          Map.entry("mailboxes.renew-after", "mailboxes.renew-interval"),
          Map.entry("delivery.max-returned-bytes", "delivery.max-returned-size"),
          Map.entry("relay.client.max-reply-line", "relay.client.max-line-size"),
          Map.entry("relay.limits.messages-a-connection", "relay.limits.messages-per-connection"),
          Map.entry("relay.limits.messages-a-minute", "relay.limits.messages-per-minute"),
          Map.entry(
              "relay.limits.by-domain.*.messages-a-connection",
              "relay.limits.by-domain.*.messages-per-connection"),
          Map.entry(
              "relay.limits.by-domain.*.messages-a-minute",
              "relay.limits.by-domain.*.messages-per-minute"),
          Map.entry("relay.tls.report", "relay.tls.reports"),
          Map.entry("cluster.lonely-after", "cluster.rejoin-after"),
          Map.entry("cluster.founding-patience", "cluster.founding-timeout"),
          Map.entry("incoming.junk-from", "incoming.junk-threshold"),
          Map.entry("incoming.refuse-from", "incoming.reject-threshold"),
          Map.entry("incoming.longest-wait", "incoming.max-tarpit-delay"),
          Map.entry("incoming.defer-once", "incoming.greylisting"),
          Map.entry("incoming.rspamd.needed", "incoming.rspamd.required"),
          Map.entry("jmap.max-uploaded", "jmap.max-upload-bytes-per-hour"),
          Map.entry("store.raft.cut-after-bytes", "store.raft.truncate-after-bytes"),
          Map.entry("store.volumes.erase-within", "store.erase-within"),
          Map.entry("store.transfers.at-once", "store.transfers.max-concurrent"),
          Map.entry("store.transfers.room-factor", "store.transfers.free-space-factor"),
          Map.entry("accounts.remind-after", "accounts.retry-interval"),
          Map.entry("accounts.page-login", "accounts.web-session-lifetime"),
          Map.entry("accounts.ldap.remember", "accounts.ldap.offline-cache-ttl"),
          Map.entry("accounts.ldap.login-lasts", "accounts.ldap.session-lifetime"),
          Map.entry("accounts.submission.write-every", "accounts.submission.persist-every"),
          Map.entry("accounts.throttle.forget", "accounts.throttle.decay-interval"),
          Map.entry("accounts.throttle.waiting", "accounts.throttle.max-delayed-attempts"),
          Map.entry("mailboxes.max-copied", "mailboxes.max-messages-per-copy"),
          Map.entry("mailboxes.removed-at-a-time", "mailboxes.expunge-batch-size"),
          Map.entry("mailboxes.flagged-at-a-time", "mailboxes.flag-batch-size"),
          Map.entry("mailboxes.remind-after", "mailboxes.retry-interval"),
          Map.entry("delivery.attempt", "delivery.attempt-timeout"),
          Map.entry("delivery.pause", "delivery.retry-delay"),
          Map.entry("delivery.finishing", "delivery.partial-delivery-timeout"),
          Map.entry("admin.host", "admin.address"));

  private LegacySettingNames() {}

  /**
   * Moves settings from legacy to current names, with a warning; if both are set, the current name
   * wins.
   */
  static Config migrate(Config config) {
    Config result = config;
    for (Map.Entry<String, String> name : legacyPathsIn(config).entrySet()) {
      log.warn(
          "{}: {} is deprecated; use {}{}",
          config.getValue(name.getKey()).origin().description(),
          name.getKey(),
          name.getValue(),
          config.hasPath(name.getValue()) ? ", which is also set and takes precedence" : "");
      result = result.withoutPath(name.getKey());
    }
    return result.withFallback(translateLegacyKeys(config));
  }

  /** Only the settings that use legacy names, under their current names. */
  static Config translateLegacyKeys(Config config) {
    Config result = ConfigFactory.empty();
    for (Map.Entry<String, String> name : legacyPathsIn(config).entrySet()) {
      result = result.withValue(name.getValue(), config.getValue(name.getKey()));
    }
    return result;
  }

  /** Maps the full path of each legacy name in a configuration to its current path. */
  private static Map<String, String> legacyPathsIn(Config config) {
    Map<String, String> names = new TreeMap<>();
    CURRENT_NAMES.forEach(
        (legacyName, currentName) -> {
          int star = legacyName.indexOf(WILDCARD);
          String section = Settings.ROOT + "." + legacyName.substring(0, Math.max(0, star));
          if (star < 0) {
            names.put(Settings.ROOT + "." + legacyName, Settings.ROOT + "." + currentName);
          } else if (config.hasPath(section)
              && config.getValue(section) instanceof ConfigObject all) {
            for (String key : all.keySet()) {
              String chosen = "." + ConfigUtil.joinPath(key) + ".";
              names.put(
                  Settings.ROOT + "." + legacyName.replace(WILDCARD, chosen),
                  Settings.ROOT + "." + currentName.replace(WILDCARD, chosen));
            }
          }
        });
    names.keySet().removeIf(legacyName -> !config.hasPath(legacyName));
    return names;
  }

  /**
   * Aliases that let substitutions of legacy names, such as {@code ${staffetta.admin.host}},
   * resolve.
   */
  static Config references() {
    return ConfigFactory.parseString(
        CURRENT_NAMES.entrySet().stream()
            .filter(name -> !name.getKey().contains(WILDCARD))
            .map(
                name ->
                    "%1$s.%2$s = ${%1$s.%3$s}"
                        .formatted(Settings.ROOT, name.getKey(), name.getValue()))
            .collect(Collectors.joining("\n")));
  }
}
