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

  private final URI directoryUrl;
  private final AcmeSettings settings;
  private final BlockingCertificateStore certificateStore;

  /**
   * The name of the store entry that holds the account's URL (empty until it is registered) on the
   * first line, and its key below.
   */
  private final String entryName;

  AcmeAccount(AcmeSettings settings, BlockingCertificateStore certificateStore) {
    this.directoryUrl = settings.directory().orElseThrow();
    this.settings = settings;
    this.certificateStore = certificateStore;
    this.entryName = AcmeEntryNames.account(directoryUrl);
  }

  Login login() throws AcmeException, IOException, InterruptedException {
    Session session = new Session(directoryUrl, new CustomTrustProvider(settings.ca()));
    Optional<String> stored = certificateStore.read(entryName);
    String text = stored.isPresent() ? stored.get() : storeNewKey();
    int end = text.indexOf('\n');
    KeyPair keys = PemCodec.keys(text.substring(end + 1));
    if (end > 0) {
      return session.login(URI.create(text.substring(0, end)).toURL(), keys);
    }
    AccountBuilder account = new AccountBuilder().agreeToTermsOfService().useKeyPair(keys);
    settings.contact().ifPresent(account::addEmail);
    Login login = account.createLogin(session);
    certificateStore.write(entryName, login.getAccountLocation() + text);
    log.info("registered an ACME account at {}", directoryUrl.getHost());
    return login;
  }

  private String storeNewKey() throws IOException, InterruptedException {
    String text = "\n" + PemCodec.text(PemCodec.newKeys(), List.of());
    certificateStore.write(entryName, text);
    return text;
  }

  /**
   * Forgets the account's URL after the CA reports it unknown. The next login registers again with
   * the same key.
   */
  void forgetLocation() throws IOException, InterruptedException {
    Optional<String> stored = certificateStore.read(entryName);
    if (stored.isPresent()) {
      certificateStore.write(entryName, stored.get().substring(stored.get().indexOf('\n')));
    }
  }

  /**
   * A provider for any ACME CA, which can trust the CA's own server through a custom certificate
   * file.
   */
  private static final class CustomTrustProvider extends GenericAcmeProvider {
    private final Optional<Path> caFile;

    CustomTrustProvider(Optional<Path> caFile) {
      this.caFile = caFile;
    }

    @Override
    public HttpClient createHttpClient(NetworkSettings network) {
      if (caFile.isEmpty()) {
        return super.createHttpClient(network);
      }
      return HttpClient.newBuilder()
          .connectTimeout(network.getTimeout())
          .sslContext(trusting(caFile.get()))
          .build();
    }

    private static SSLContext trusting(Path file) {
      try (InputStream in = Files.newInputStream(file)) {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (Certificate certificate :
            CertificateFactory.getInstance("X.509").generateCertificates(in)) {
          store.setCertificateEntry("ca" + store.size(), certificate);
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
