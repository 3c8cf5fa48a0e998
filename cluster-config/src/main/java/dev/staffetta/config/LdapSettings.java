package dev.staffetta.config;

import com.typesafe.config.Config;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Settings for an external LDAP directory that verifies users' passwords (RFC 4511): the section
 * {@code accounts.ldap}.
 *
 * @param servers asked in this order; none: there is no such directory
 * @param ca file with who vouches for the servers' certificates; empty: whom Java believes
 * @param base below which people are
 * @param filter that finds one, with {@code {address}} or {@code {name}}
 * @param bindDn who looks for them; empty: nobody by name
 * @param timeout for the whole answer
 * @param remember how long a password that was right counts while the directory is silent
 * @param loginLasts how long who was let in stays so without showing the password again
 * @param createAccounts whether who has no account here gets one at the first login
 */
public record LdapSettings(
    List<URI> servers,
    Optional<Path> ca,
    String base,
    String filter,
    String bindDn,
    String bindPassword,
    Duration timeout,
    Duration remember,
    Duration loginLasts,
    boolean createAccounts) {
  public LdapSettings {
    servers = List.copyOf(servers);
    for (URI server : servers) {
      require(
          List.of("ldap", "ldaps").contains(String.valueOf(server.getScheme()))
              && server.getHost() != null,
          "servers must be URLs such as ldaps://ldap.example.com, not '" + server + "'");
    }
    require(servers.isEmpty() || !base.isBlank(), "base must be set, such as ou=people,dc=example");
    require(
        filter.matches("\\(.+\\)") && filter.matches(".*\\{(address|name)\\}.*"),
        "filter must be in parentheses and contain {address} or {name}, as in (mail={address}), not '"
            + filter
            + "'");
    require(
        bindDn.isEmpty() == bindPassword.isEmpty(),
        "bind-dn and bind-password must both be set, or both be empty");
    require(
        timeout.toMillis() >= 1 && timeout.compareTo(Duration.ofMinutes(1)) <= 0,
        "timeout must be from 1ms to 1m, not " + timeout);
    require(!remember.isNegative(), "offline-cache-ttl must not be negative");
    require(
        loginLasts.toSeconds() >= 1 && loginLasts.compareTo(Duration.ofDays(100)) <= 0,
        "session-lifetime must be from 1s to 100d, not " + loginLasts);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  /** Reads the section. */
  public static LdapSettings from(Config section) {
    return new LdapSettings(
        section.getStringList("servers").stream().map(URI::create).toList(),
        Optional.of(section.getString("ca").strip()).filter(ca -> !ca.isEmpty()).map(Path::of),
        section.getString("base"),
        section.getString("filter"),
        section.getString("bind-dn"),
        section.getString("bind-password"),
        section.getDuration("timeout"),
        section.getDuration("offline-cache-ttl"),
        section.getDuration("session-lifetime"),
        section.getBoolean("create-accounts"));
  }

  /** Without the password. */
  @Override
  public String toString() {
    return "Ldap" + servers;
  }
}
