package dev.staffetta.relay.route;

import dev.staffetta.config.RelaySettings;
import dev.staffetta.ports.DnsResolver;
import dev.staffetta.ports.DnsResolver.Answer;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLContext;
import org.apache.pekko.actor.typed.ActorSystem;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/**
 * Looks up the current DNS data, for operators who change records and want to see the result. The
 * name servers of {@code relay.dns} are queried as for mail, but each {@link LookupSession} caches
 * only its own answers.
 */
public final class UncachedDnsResolver {
  private static final int HTTPS_PORT = 443;

  private final ActorSystem<?> system;
  private final RelaySettings settings;
  private final NameServerClient servers;
  private final OutboundAddressFilter reachable;
  private final SSLContext authorities;

  public UncachedDnsResolver(ActorSystem<?> system, RelaySettings settings) {
    this.system = system;
    this.settings = settings;
    this.servers = new NameServerClient(settings.dns(), system.executionContext()::execute);
    this.reachable = new OutboundAddressFilter(settings.dns().allowedNetworks());
    this.authorities = MxRouteResolver.defaultTrustContext();
  }

  /** Begins to look, with nothing remembered. */
  public LookupSession newSession() {
    return new LookupSession(new CachingDnsClient(settings.dns(), servers, System::nanoTime));
  }

  /** Whether a connection may be made to an address that DNS has named. */
  public boolean mayReach(InetAddress address) {
    return reachable.allows(address);
  }

  /** One look at some names. */
  public final class LookupSession {
    private final CachingDnsClient dns;
    private final DnsResolver names;

    private LookupSession(CachingDnsClient dns) {
      this.dns = dns;
      this.names = new CachingDnsResolver(dns);
    }

    /** As checks of mail ask. */
    public DnsResolver names() {
      return names;
    }

    /**
     * The data of a name's records, each as a zone file has it; of TXT records the text alone.
     * CNAME records are followed. The stage never fails.
     *
     * @param type as a zone file names it: {@code SRV}
     */
    public CompletionStage<Answer<String>> records(String name, String type) {
      return DnsNames.of(name)
          .map(owner -> dns.query(owner, Type.value(type)).thenApply(LookupSession::answer))
          .orElseGet(() -> CompletableFuture.completedStage(new Answer.NoRecords<>(true)));
    }

    private static Answer<String> answer(DnsAnswer answer) {
      if (answer instanceof DnsAnswer.Found found) {
        return new Answer.Found<>(found.records().stream().map(LookupSession::data).toList());
      }
      return answer instanceof DnsAnswer.Failed failed
          ? new Answer.Failed<>(failed.why())
          : new Answer.NoRecords<>(((DnsAnswer.NoRecords) answer).isNoSuchName());
    }

    private static String data(Record record) {
      return record instanceof TXTRecord text
          ? String.join("", text.getStrings())
          : record.rdataToString();
    }

    /** The MTA-STS policy as senders get it (RFC 8461 3.3); fails with why they get none. */
    public CompletionStage<String> policy(String domain) {
      Name name =
          DnsNames.of(domain)
              .orElseThrow(() -> new IllegalArgumentException("not a domain: " + domain));
      return new HttpsPolicyFetcher(system, settings, dns, authorities, HTTPS_PORT)
          .fetch(name)
          .exceptionallyCompose(
              failure ->
                  CompletableFuture.failedStage(
                      failure instanceof CompletionException && failure.getCause() != null
                          ? failure.getCause()
                          : failure));
    }
  }
}
