package dev.staffetta.spam;

import dev.staffetta.config.Unicode;
import dev.staffetta.model.RegisteredDomain;
import java.net.IDN;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Lists the hosts of a message's links, and finds links that hide where they lead. Not thread-safe;
 * one instance per message.
 */
final class LinkSignalDetector {
  /** Limits on the lookups in the public suffix list. */
  private static final int MAX_HOSTS = 100;

  private static final int MAX_LABEL_COMPARISONS = 20;

  private static final Set<String> USUAL_PORTS = Set.of("", "80", "443", "8080", "8443");

  /** Services that give anyone an anonymous URL within seconds. */
  private static final Set<String> DISPOSABLE_DOMAINS =
      Set.of(
          ("000webhostapp.com angelfire.com appspot.com bit.ly cutt.ly duckdns.org dweb.link"
                  + " firebaseapp.com geocities.com glitch.me goo.gl ipfs.io is.gd pages.dev r2.dev"
                  + " rb.gy rebrand.ly t.ly tinyurl.com tripod.com web.app weebly.com workers.dev")
              .split(" ", -1));

  /** What the URLs of click trackers and of link-scanning gateways have in them. */
  private static final List<String> REDIRECTOR_MARKERS = List.of("click", "track", "redir", "link");

  /** A tracker's path encodes the recipient and the real target. */
  private static final int MIN_TRACKER_PATH_LENGTH = 100;

  private final String authorHost;
  private final SpamFeatureSet features;
  private final SignalCollector signals;
  private final Set<String> hosts = new HashSet<>();
  private int labelComparisons;
  private boolean hasThirdPartyLink;
  private boolean isInAnchor;

  /** The first link that shows another site than it leads to, described for the user. */
  private Optional<String> mismatch = Optional.empty();

  LinkSignalDetector(String authorHost, SpamFeatureSet features, SignalCollector signals) {
    this.authorHost = authorHost;
    this.features = features;
    this.signals = signals;
  }

  /** Processes a URL in the text, which clients make a link unless it is the label of one. */
  void urlInText(String url) {
    if (!isInAnchor) {
      Link.of(url).ifPresent(this::target);
    }
  }

  void beginAnchor(Link link) {
    target(link);
    isInAnchor = true;
  }

  /** Ends an anchor, given its text without surrounding white space. */
  void endAnchor(Link link, String label) {
    isInAnchor = false;
    if (mismatch.isEmpty()
        && Link.authorityStart(label) >= 0
        && !label.contains(link.host())
        && labelComparisons++ < MAX_LABEL_COMPARISONS) {
      mismatch =
          Link.shownHost(label)
              .filter(shown -> !Link.isSameSite(shown, link.host()) && !isRedirector(link, shown))
              .map(shown -> shown + " leads to " + link.host());
    }
  }

  void target(Link link) {
    String host = link.host();
    Optional<InetAddress> address = link.address();
    if (address.filter(LinkSignalDetector::isPrivate).isPresent()) {
      return;
    }
    if (link.isDisguised()) {
      signals.add(MessageSignal.LINK_DISGUISED_HOST, host);
    }
    if (!USUAL_PORTS.contains(link.port()) && !Link.isSameSite(host, authorHost)) {
      signals.add(MessageSignal.LINK_UNUSUAL_PORT, host + ":" + link.port());
    }
    if (address.isPresent()) {
      signals.add(MessageSignal.LINK_TO_IP_ADDRESS, host);
    }
    if (DISPOSABLE_DOMAINS.contains(Link.lastTwoLabels(host))) {
      signals.add(MessageSignal.LINK_DISPOSABLE_HOST, host);
    }
    if (hosts.size() < MAX_HOSTS && hosts.add(host)) {
      features.addLinkHost(host);
      hasThirdPartyLink = hasThirdPartyLink || !Link.isSameSite(host, authorHost);
      if (imitatesAnotherHost(host)) {
        signals.add(MessageSignal.LINK_DISGUISED_HOST, host);
      }
    }
  }

  /** Whether a link leads outside the author's registered domain. */
  boolean hasThirdPartyLink() {
    return hasThirdPartyLink;
  }

  /**
   * @param isNewsletter whether the message offers to unsubscribe; most such mail has all its links
   *     rewritten for tracking
   */
  void finish(boolean isNewsletter) {
    if (!isNewsletter || signals.has(MessageSignal.LINK_TO_IP_ADDRESS)) {
      mismatch.ifPresent(example -> signals.add(MessageSignal.LINK_TEXT_MISMATCH, example));
    }
  }

  private boolean isRedirector(Link link, String shown) {
    if (link.address().isPresent() || link.isDisguised()) {
      return false;
    }
    String path = Unicode.toLowerCase(link.path());
    return Link.isSameSite(link.host(), authorHost)
        || path.length() >= MIN_TRACKER_PATH_LENGTH
        || (path.contains(shown) && path.lastIndexOf("http", path.indexOf(shown)) >= 0)
        || REDIRECTOR_MARKERS.stream().anyMatch((link.host() + path)::contains);
  }

  private static boolean isPrivate(InetAddress address) {
    return address.isSiteLocalAddress()
        || address.isLoopbackAddress()
        || address.isLinkLocalAddress()
        || address.isAnyLocalAddress();
  }

  /** Detects {@code bank.com.other.example}, and names with look-alike letters. */
  private static boolean imitatesAnotherHost(String host) {
    int com = host.indexOf(".com.");
    return (com > 0 && com < host.length() - RegisteredDomain.of(host).length() - 1)
        || (host.contains("xn--") && TextSignalDetector.mixesScripts(IDN.toUnicode(host)));
  }
}
