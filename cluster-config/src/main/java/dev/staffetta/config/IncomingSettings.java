package dev.staffetta.config;

import com.typesafe.config.Config;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Settings for the checks on inbound mail: the section {@code incoming}.
 *
 * @param timeout of all checks of a mail together
 * @param trusted whose mail is not judged; empty: by {@code relay.dns}, see reference.conf
 * @param forwarders domains that may pass on what others wrote
 * @param junkFrom the weight from which a mail goes to Junk
 * @param refuseFrom the weight from which it is refused
 * @param longestWait of a client that behaves badly; zero: none waits
 * @param isDeferring whether mail of such a client has to come again, once
 * @param reports in whose name domains are told of the mail in theirs; empty: they are not
 * @param learning from what readers do with their mail
 * @param rspamd empty: it is not asked
 */
public record IncomingSettings(
    boolean isChecked,
    Duration timeout,
    Optional<List<IpNetwork>> trusted,
    Dmarc dmarc,
    List<String> forwarders,
    List<DnsList> lists,
    int junkFrom,
    int refuseFrom,
    Duration longestWait,
    boolean isDeferring,
    Optional<RelayTlsSettings.Report> reports,
    SpamTraining learning,
    Optional<Rspamd> rspamd) {
  /** What is done with mail that its author's domain does not vouch for. */
  public enum Dmarc {
    /** What the domain asks for. */
    FOLLOW,
    /** It is marked. */
    MARK
  }

  /** What a list in DNS has entries of. */
  public enum DnsListType {
    ADDRESSES,
    DOMAINS
  }

  /**
   * A list in DNS (RFC 5782).
   *
   * @param weight negative: who is on it is good
   * @param answers of which an entry must have one to count; empty: any will do
   */
  public record DnsList(String zone, DnsListType entries, int weight, List<String> answers) {
    public DnsList {
      answers = List.copyOf(answers);
    }
  }

  /**
   * How it is learnt what is junk.
   *
   * @param isShared whether what one teaches counts a little for others of his domain
   * @param notShared domains for which it does not
   */
  public record SpamTraining(boolean isOn, boolean isShared, List<String> notShared) {
    public SpamTraining {
      notShared = notShared.stream().map(DomainName::normalize).toList();
    }
  }

  /**
   * How Rspamd is reached.
   *
   * @param url of a worker that judges: {@code http://127.0.0.1:11333}
   * @param learnUrl of its controller, which learns
   * @param password empty: it wants none
   * @param maxBytes a larger message is not shown to it
   * @param isNeeded whether mail that it does not judge has to come again
   */
  public record Rspamd(
      URI url, URI learnUrl, String password, Duration timeout, long maxBytes, boolean isNeeded) {
    public Rspamd {
      for (URI one : List.of(url, learnUrl)) {
        if (one.getHost() == null || !List.of("http", "https").contains(one.getScheme())) {
          throw new IllegalArgumentException(
              "url and learn-url must be URLs such as http://127.0.0.1:11333, not '" + one + "'");
        }
      }
      if (timeout.toMillis() < 1 || timeout.compareTo(Duration.ofMinutes(2)) > 0) {
        throw new IllegalArgumentException("must be from 1ms to 2m, not " + timeout);
      }
    }

    /** Without the password. */
    @Override
    public String toString() {
      return "Rspamd[" + url + "]";
    }
  }

  public IncomingSettings {
    trusted = trusted.map(List::copyOf);
    forwarders = forwarders.stream().map(DomainName::normalize).toList();
    lists = List.copyOf(lists);
    if (timeout.toMillis() < 1 || timeout.compareTo(Duration.ofMinutes(2)) > 0) {
      throw new IllegalArgumentException("must be from 1ms to 2m, not " + timeout);
    }
    if (longestWait.isNegative() || longestWait.compareTo(Duration.ofMinutes(1)) > 0) {
      throw new IllegalArgumentException(
          "max-tarpit-delay must be from 0s to 1m, not " + longestWait);
    }
    if (junkFrom < 1 || refuseFrom < 1) {
      throw new IllegalArgumentException("junk-threshold and reject-threshold must be at least 1");
    }
  }

  /** Reads the section. */
  public static IncomingSettings from(Config section) {
    return new IncomingSettings(
        section.getBoolean("checks"),
        section.getDuration("timeout"),
        section.getStringList("trusted-networks").equals(List.of("auto"))
            ? Optional.empty()
            : Optional.of(
                section.getStringList("trusted-networks").stream().map(IpNetwork::parse).toList()),
        PerDomainSections.choice(section, "dmarc", Dmarc.FOLLOW),
        section.getStringList("forwarders"),
        lists(section),
        section.getInt("junk-threshold"),
        section.getInt("reject-threshold"),
        section.getDuration("max-tarpit-delay"),
        section.getBoolean("greylisting"),
        RelayTlsSettings.report(section.getConfig("reports")),
        new SpamTraining(
            section.getBoolean("learning.enabled"),
            section.getBoolean("learning.shared"),
            section.getStringList("learning.not-shared")),
        rspamd(section.getConfig("rspamd")));
  }

  private static Optional<Rspamd> rspamd(Config section) {
    String url = section.getString("url");
    String learnUrl = section.getString("learn-url");
    String password = section.getString("password");
    Duration timeout = section.getDuration("timeout");
    long maxBytes = section.getBytes("max-message-size");
    boolean isNeeded = section.getBoolean("required");
    return url.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Rspamd(
                URI.create(url),
                URI.create(learnUrl.isEmpty() ? url : learnUrl),
                password,
                timeout,
                maxBytes,
                isNeeded));
  }

  private static List<DnsList> lists(Config section) {
    List<DnsList> lists = new ArrayList<>();
    PerDomainSections.of(section.getObject("lists"), "list", "entries, weight, answers")
        .forEach(
            (zone, list) ->
                lists.add(
                    new DnsList(
                        zone.toLowerCase(Locale.ROOT),
                        PerDomainSections.choice(list, "entries", DnsListType.ADDRESSES),
                        list.hasPath("weight") ? list.getInt("weight") : 5,
                        list.hasPath("answers") ? list.getStringList("answers") : List.of())));
    return lists;
  }
}
