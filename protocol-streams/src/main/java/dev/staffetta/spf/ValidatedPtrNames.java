package dev.staffetta.spf;

import dev.staffetta.ports.DnsResolver;
import dev.staffetta.ports.DnsResolver.Answer;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * The PTR names of a client that resolve back to its address (RFC 7208 5.5).
 *
 * @param isVoid whether DNS says that it has no names at all
 */
public record ValidatedPtrNames(List<String> confirmed, boolean isVoid) {
  /** Asks for them. Names that cannot be looked up now are passed over. */
  public static CompletionStage<ValidatedPtrNames> of(InetAddress client, DnsResolver names) {
    return names
        .ptrNames(client)
        .thenCompose(
            hosts -> {
              List<String> looked = hosts.orNone().stream().limit(SpfLimits.MAX_HOSTS).toList();
              return ParallelLookups.all(looked, host -> addresses(host, client, names))
                  .thenApply(
                      found ->
                          new ValidatedPtrNames(
                              IntStream.range(0, looked.size())
                                  .filter(i -> found.get(i).orNone().contains(client))
                                  .mapToObj(looked::get)
                                  .toList(),
                              hosts instanceof Answer.NoRecords));
            });
  }

  /** The addresses of a host that are of the client's family. */
  static CompletionStage<Answer<InetAddress>> addresses(
      String host, InetAddress client, DnsResolver names) {
    if (!DnsName.isValid(host)) {
      return ParallelLookups.done(new Answer.NoRecords<>(true));
    }
    return client instanceof Inet4Address ? names.ipv4(host) : names.ipv6(host);
  }

  /** Whether one is this domain, or below it. */
  boolean hasNameIn(String domain) {
    return confirmed.stream().anyMatch(name -> isIn(name, domain));
  }

  private static boolean isIn(String name, String domain) {
    String below = name.toLowerCase(Locale.ROOT);
    String above = domain.toLowerCase(Locale.ROOT);
    return below.equals(above) || below.endsWith("." + above);
  }

  /** The one that tells most to a domain: itself, else one below it, else any (RFC 7208 7.3). */
  String preferredFor(String domain) {
    return confirmed.stream()
        .filter(name -> name.equalsIgnoreCase(domain))
        .findFirst()
        .or(() -> confirmed.stream().filter(name -> isIn(name, domain)).findFirst())
        .or(() -> confirmed.stream().findFirst())
        .orElse(SpfMacroValues.UNKNOWN);
  }
}
