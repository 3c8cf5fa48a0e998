package dev.staffetta.acme;

import dev.staffetta.config.AcmeSettings;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.provider.GenericAcmeProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's single account at an ACME CA, which allows only a few accounts per address. The key
 * is stored before the account is created. Requesting an account with a known key returns the
 * existing one (RFC 8555 7.3), so a node that dies between the two steps leaves no orphaned
 * account.
 */
final class AcmeAccount {
  private static final Logger log = LoggerFactory.getLogger(AcmeAccount.class);

  private final URI directory;
  private final AcmeSettings settings;
  private final BlockingCertificateStore papers;

  /** Of the paper with the account's place, empty at first, on a line, and its key below. */
  private final String paper;

  AcmeAccount(AcmeSettings settings, BlockingCertificateStore papers) {
    this.directory = settings.directory().orElseThrow();
    this.settings = settings;
    this.papers = papers;
    this.paper = AcmeEntryNames.account(directory);
  }

  Login login() throws AcmeException, IOException, InterruptedException {
    Session session = new Session(directory, new CustomTrustProvider(settings.ca()));
    Optional<String> known = papers.read(paper);
    String text = known.isPresent() ? known.get() : begun();
    int end = text.indexOf('\n');
    KeyPair keys = PemCodec.keys(text.substring(end + 1));
    if (end > 0) {
      return session.login(URI.create(text.substring(0, end)).toURL(), keys);
    }
    AccountBuilder account = new AccountBuilder().agreeToTermsOfService().useKeyPair(keys);
    settings.contact().ifPresent(account::addEmail);
    Login login = account.createLogin(session);
    papers.write(paper, login.getAccountLocation() + text);
    log.info("registered an ACME account at {}", directory.getHost());
    return login;
  }

  private String begun() throws IOException, InterruptedException {
    String text = "\n" + PemCodec.text(PemCodec.newKeys(), List.of());
    papers.write(paper, text);
    return text;
  }

  /** The authority has none at this place: the next login asks for it again, by the same key. */
  void forgetLocation() throws IOException, InterruptedException {
    Optional<String> known = papers.read(paper);
    if (known.isPresent()) {
      papers.write(paper, known.get().substring(known.get().indexOf('\n')));
    }
  }

  /** Any authority, whose own server may be vouched for by a file. */
  private static final class CustomTrustProvider extends GenericAcmeProvider {
    private final Optional<Path> ca;

    CustomTrustProvider(Optional<Path> ca) {
      this.ca = ca;
    }

    @Override
    public HttpClient createHttpClient(NetworkSettings network) {
      if (ca.isEmpty()) {
        return super.createHttpClient(network);
      }
      return HttpClient.newBuilder()
          .connectTimeout(network.getTimeout())
          .sslContext(trusting(ca.get()))
          .build();
    }

    private static SSLContext trusting(Path file) {
      try (InputStream in = Files.newInputStream(file)) {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (Certificate one : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
          store.setCertificateEntry("ca" + store.size(), one);
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
      } catch (IOException | GeneralSecurityException e) {
        throw new IllegalStateException("tls.acme.ca cannot be used: " + e.getMessage(), e);
      }
    }
  }
}
