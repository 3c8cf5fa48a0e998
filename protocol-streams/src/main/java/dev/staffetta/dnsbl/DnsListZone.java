package dev.staffetta.dnsbl;

import com.google.common.net.InetAddresses;
import dev.staffetta.ports.DnsResolver;
import dev.staffetta.ports.DnsResolver.Answer;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;

/** Builds query names within a DNS list's zone and interprets the answers (RFC 5782 2). */
final class DnsListZone {
  private static final String ANSWERS = "127.";

  /** Lists say so to who asks too much, or through a resolver that they do not serve. */
  private static final String REFUSALS = "127.255.255.";

  private DnsListZone() {}

  /** What stands for an address: its octets, or half octets in IPv6, last first (RFC 5782 2.4). */
  static String reversed(InetAddress address) {
    List<String> parts = new ArrayList<>();
    byte[] octets = address.getAddress();
    for (byte octet : octets) {
      if (octets.length == 4) {
        parts.add(Integer.toString(octet & 0xff));
      } else {
        Collections.addAll(parts, String.format(Locale.ROOT, "%02x", octet).split(""));
      }
    }
    Collections.reverse(parts);
    return String.join(".", parts);
  }

  static CompletionStage<Answer<InetAddress>> query(String name, DnsList list, DnsResolver names) {
    return names.ipv4(name + "." + list.zone());
  }

  /** The entries in an answer. Others, as a zone that was sold gives for all names, are none. */
  static List<String> entries(Answer<InetAddress> answer) {
    return texts(answer).stream()
        .filter(a -> a.startsWith(ANSWERS) && !a.startsWith(REFUSALS))
        .toList();
  }

  static boolean isRefusal(Answer<InetAddress> answer) {
    return texts(answer).stream().anyMatch(a -> a.startsWith(REFUSALS));
  }

  private static List<String> texts(Answer<InetAddress> answer) {
    return answer.orNone().stream().map(InetAddresses::toAddrString).toList();
  }
}
