package dev.staffetta.account.auth;

import com.unboundid.ldap.sdk.DereferencePolicy;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPConnectionOptions;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPURL;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchRequest;
import com.unboundid.ldap.sdk.SearchResultEntry;
import com.unboundid.ldap.sdk.SearchScope;
import com.unboundid.ldap.sdk.ServerSet;
import com.unboundid.ldap.sdk.SingleServerSet;
import com.unboundid.ldap.sdk.StartTLSPostConnectProcessor;
import com.unboundid.util.ssl.JVMDefaultTrustManager;
import com.unboundid.util.ssl.PEMFileTrustManager;
import com.unboundid.util.ssl.SSLSocketVerifier;
import com.unboundid.util.ssl.SSLUtil;
import dev.staffetta.config.LdapSettings;
import dev.staffetta.model.AccountId;
import dev.staffetta.smtp.client.CertificateNameVerifier;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies a password against an LDAP directory by searching for the user and binding as that user
 * (RFC 4513 5.1.3). Always uses TLS and verifies the certificate. Blocking; thread-safe.
 */
final class LdapClient {
  private static final Logger log = LoggerFactory.getLogger(LdapClient.class);

  /**
   * Compares the certificate with the name that the settings have (RFC 4513 3.1.3). The library's
   * own takes any from an address of this machine.
   */
  private static final class HostNameCheck extends SSLSocketVerifier {
    @Override
    public void verifySSLSocket(String host, int port, SSLSocket socket) throws LDAPException {
      try {
        CertificateNameVerifier.check(
            (X509Certificate) socket.getSession().getPeerCertificates()[0], List.of(host));
      } catch (CertificateException | SSLPeerUnverifiedException e) {
        throw new LDAPException(ResultCode.CONNECT_ERROR, e.getMessage(), e);
      }
    }
  }

  /** What is asked on a connection. */
  private interface Query {
    boolean ask(LDAPConnection connection) throws LDAPException;
  }

  private final LdapSettings settings;

  /** The index of the server that is tried first: the one after the last that failed. */
  private final AtomicInteger preferred = new AtomicInteger();

  LdapClient(LdapSettings settings) {
    this.settings = settings;
  }

  /**
   * Whether this opens the account. Who is not there costs as much as a wrong password.
   *
   * @throws LDAPException nobody can say now
   */
  boolean verifyPassword(AccountId account, String password) throws LDAPException {
    if (password.isEmpty()) {
      return false; // RFC 4513 5.1.2: a bind without one succeeds, and says nothing.
    }
    return ask(
        connection -> {
          Optional<String> person = person(connection, account);
          return binds(connection, person.orElse("cn=nobody," + settings.base()), password)
              && person.isPresent();
        });
  }

  /**
   * Whether this person is there, and not disabled.
   *
   * @throws LDAPException nobody can say now
   */
  boolean hasUser(AccountId account) throws LDAPException {
    return ask(connection -> person(connection, account).isPresent());
  }

  /** Asks one server after the other, until one answers; each step has the timeout. */
  private boolean ask(Query query) throws LDAPException {
    List<URI> servers = settings.servers();
    int first = preferred.get();
    for (int tried = 1; ; tried++) {
      int index = (first + tried - 1) % servers.size();
      try (LDAPConnection connection = server(servers.get(index)).getConnection()) {
        if (!settings.bindDn().isEmpty()) {
          connection.bind(settings.bindDn(), settings.bindPassword());
        }
        return query.ask(connection);
      } catch (LDAPException e) {
        boolean isNews = preferred.compareAndSet(index, (index + 1) % servers.size());
        if (tried == servers.size()) {
          throw e;
        }
        if (isNews) {
          log.info(
              "LDAP server {} failed, trying the next: {}", servers.get(index), e.getMessage());
        }
      }
    }
  }

  private Optional<String> person(LDAPConnection connection, AccountId account)
      throws LDAPException {
    Filter filter =
        Filter.create(
            settings
                .filter()
                .replace("{address}", Filter.encodeValue(account.address()))
                .replace("{name}", Filter.encodeValue(account.localPart())));
    List<SearchResultEntry> found =
        connection
            .search(
                new SearchRequest(
                    settings.base(),
                    SearchScope.SUB,
                    DereferencePolicy.NEVER,
                    0,
                    0,
                    false,
                    filter,
                    LdapAccountStatus.ATTRIBUTES.toArray(String[]::new)))
            .getSearchEntries();
    if (found.size() > 1) {
      log.warn("the LDAP directory has {} entries for {}; login refused", found.size(), account);
      return Optional.empty();
    }
    return found.stream()
        .filter(entry -> !LdapAccountStatus.isDisabled(entry, Instant.now()))
        .map(SearchResultEntry::getDN)
        .findFirst();
  }

  /** RFC 4511 4.2.2: whatever else the server says of this person's bind, he is not let in. */
  private static boolean binds(LDAPConnection connection, String who, String password)
      throws LDAPException {
    try {
      return connection.bind(who, password).getResultCode().equals(ResultCode.SUCCESS);
    } catch (LDAPException e) {
      if (e.getResultCode().isConnectionUsable()) {
        log.debug("{} cannot bind", who, e);
        return false;
      }
      throw e;
    }
  }

  /** Made anew each time, so that a renewed file of authorities counts. */
  private ServerSet server(URI server) throws LDAPException {
    LDAPConnectionOptions options = new LDAPConnectionOptions();
    int millis = Math.toIntExact(settings.timeout().toMillis());
    options.setConnectTimeoutMillis(millis);
    options.setResponseTimeoutMillis(millis);
    options.setSSLSocketVerifier(new HostNameCheck());
    SSLContext tls = tls();
    boolean isTlsAtOnce = server.getScheme().equals("ldaps");
    int wellKnown = isTlsAtOnce ? LDAPURL.DEFAULT_LDAPS_PORT : LDAPURL.DEFAULT_LDAP_PORT;
    String host = server.getHost().replaceAll("[\\[\\]]", "");
    int port = server.getPort() < 0 ? wellKnown : server.getPort();
    return isTlsAtOnce
        ? new SingleServerSet(host, port, new LdapsSocketFactory(tls, host, millis), options)
        : new SingleServerSet(
            host, port, null, options, null, new StartTLSPostConnectProcessor(tls));
  }

  private SSLContext tls() throws LDAPException {
    try {
      Optional<Path> ca = settings.ca();
      return new SSLUtil(
              ca.isPresent()
                  ? new PEMFileTrustManager(ca.get().toFile())
                  : JVMDefaultTrustManager.getInstance())
          .createSSLContext();
    } catch (GeneralSecurityException e) {
      throw new LDAPException(
          ResultCode.CONNECT_ERROR, "cannot use accounts.ldap.ca: " + e.getMessage(), e);
    }
  }
}
