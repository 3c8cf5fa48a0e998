package dev.staffetta.relay.route;

import dev.staffetta.smtp.client.RemoteReply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.xbill.DNS.MXRecord;
import org.xbill.DNS.Name;

/**
 * The hosts that accept mail for a domain, most preferred first.
 *
 * @param domain whose they are
 * @param hosts at least one
 * @param isSecure that they are was validated
 */
record MxHosts(Domain domain, List<Mx> hosts, boolean isSecure) {
  /** More are not tried; no domain that means it well has so many. */
  private static final int MAX_HOSTS = 16;

  MxHosts {
    hosts = List.copyOf(hosts);
  }

  /**
   * A domain that mail is for.
   *
   * @param canonical its name behind all CNAME records
   */
  record Domain(Name name, Name canonical) {}

  /** A host; a lower preference is preferred. */
  record Mx(int preference, Name host) {}

  /** There are none, and why. */
  static final class NoUsableHostException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final transient RemoteReply reply;

    NoUsableHostException(RemoteReply reply) {
      super(reply.toString(), null, false, false);
      this.reply = reply;
    }

    NoUsableHostException(String status, String text) {
      this(new RemoteReply(0, status, text));
    }

    RemoteReply reply() {
      return reply;
    }
  }

  /** What the answer to a question for MX records means (RFC 5321 5.1). */
  static MxHosts of(Name domain, DnsAnswer answer, Random random) {
    String name = DnsNames.text(domain);
    if (answer instanceof DnsAnswer.Failed failed) {
      throw new NoUsableHostException("4.4.3", "the MX records of " + name + ": " + failed.why());
    }
    if (answer instanceof DnsAnswer.NoRecords nothing) {
      if (nothing.isNoSuchName()) {
        throw new NoUsableHostException("5.1.2", "the domain " + name + " does not exist");
      }
      return new MxHosts(new Domain(domain, domain), List.of(new Mx(0, domain)), answer.isSecure());
    }
    DnsAnswer.Found found = (DnsAnswer.Found) answer;
    List<MXRecord> records = found.as(MXRecord.class);
    List<Mx> hosts = new ArrayList<>();
    for (MXRecord record : records) {
      // Beside others, one that names no host is a mistake (RFC 7505 3).
      if (!record.getTarget().equals(Name.root)) {
        hosts.add(new Mx(record.getPriority(), record.getTarget().canonicalize()));
      }
    }
    if (hosts.isEmpty()) {
      throw new NoUsableHostException("5.1.10", "the domain " + name + " takes no mail (null MX)");
    }
    // Sorting keeps the random order among equals.
    Collections.shuffle(hosts, random);
    hosts.sort(Comparator.comparingInt(Mx::preference));
    return new MxHosts(
        new Domain(domain, found.canonical()),
        hosts.subList(0, Math.min(MAX_HOSTS, hosts.size())),
        answer.isSecure());
  }
}
