package dev.staffetta.smtp.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.smtp.client.HopSecurity.Check;
import dev.staffetta.smtp.client.HopSecurity.Mode;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import org.junit.jupiter.api.Test;

/** What the handshake asks for, before anything is sent. */
class HopTlsTest {
  private static List<String> asked(String host, HopSecurity security) {
    NextHop hop =
        new NextHop(
            host,
            InetSocketAddress.createUnresolved(host, 25),
            NextHop.TransferProtocol.SMTP,
            security,
            Optional.empty(),
            Optional.empty());
    return new HopTls(hop, SmtpTransport.platformTrustManager())
        .engine().getSSLParameters().getServerNames().stream()
            .map(name -> ((SNIHostName) name).getAsciiName())
            .toList();
  }

  private static HopSecurity of(Check check, String... names) {
    return new HopSecurity(Mode.REQUIRED, check, List.of(names), List.of());
  }

  /** RFC 7672 8.1. */
  @Test
  void withTlsaRecordsTheHandshakeNamesTheirBaseDomain() {
    String host = "mx.example.net";
    assertThat(asked(host, of(Check.DANE, "real.example.com", "example.net")))
        .containsExactly("real.example.com");
    assertThat(asked(host, of(Check.NONE, "real.example.com"))).containsExactly("real.example.com");
    assertThat(asked(host, of(Check.NAMES, "*.example.com"))).containsExactly(host);
    assertThat(asked(host, HopSecurity.OPPORTUNISTIC)).containsExactly(host);
  }
}
