package dev.staffetta.dnsrecords;

import com.google.common.hash.Hashing;
import com.google.common.net.InetAddresses;
import dev.staffetta.config.DomainsSettings;
import dev.staffetta.placement.MailHost;
import dev.staffetta.relay.route.UncachedDnsResolver;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/** Describes this node as it is seen from outside, for the domains' DNS records. */
public final class LocalMailHostSupplier implements Supplier<MailHost> {
  private final String name;
  private final List<String> addresses;
  private final Supplier<X509Certificate> certificate;
  private final boolean awaitsCertificate;

  /**
   * @param name in its greetings
   * @param dns knows which addresses are public
   * @param certificate that other servers are shown now
   * @param awaitsCertificate whether an authority's takes the place of one that the node made
   */
  public LocalMailHostSupplier(
      String name,
      DomainsSettings settings,
      UncachedDnsResolver dns,
      Supplier<X509Certificate> certificate,
      boolean awaitsCertificate) {
    this.awaitsCertificate = awaitsCertificate;
    this.name = name.toLowerCase(Locale.ROOT);
    this.certificate = certificate;
    List<InetAddress> known =
        settings.addresses().isEmpty() ? ofThisMachine(dns) : settings.addresses();
    this.addresses = known.stream().map(InetAddresses::toAddrString).toList();
  }

  private static List<InetAddress> ofThisMachine(UncachedDnsResolver dns) {
    try {
      return Collections.list(NetworkInterface.getNetworkInterfaces()).stream()
          .flatMap(NetworkInterface::inetAddresses)
          .filter(address -> !address.isLoopbackAddress() && dns.mayReach(address))
          .toList();
    } catch (SocketException e) {
      return List.of();
    }
  }

  /** Without a key that soon will be another: who checks it in DNS would send nothing then. */
  @Override
  public MailHost get() {
    X509Certificate shown = certificate.get();
    boolean isOwn = shown.getIssuerX500Principal().equals(shown.getSubjectX500Principal());
    String digest =
        awaitsCertificate && isOwn
            ? ""
            : Hashing.sha256().hashBytes(shown.getPublicKey().getEncoded()).toString();
    return new MailHost(name, addresses, digest);
  }
}
