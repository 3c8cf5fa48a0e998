package dev.staffetta.acme;

import dev.staffetta.certificate.CertificateStore;
import dev.staffetta.config.AcmeSettings;
import dev.staffetta.listen.OnDemandCertificates;
import dev.staffetta.listen.ServerCertificateProvider;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the cluster's ACME certificates on one node. Polls for new certificates and passes them
 * to the listeners, and orders certificates if this node is the responsible one. Uses two threads,
 * because an order takes minutes.
 */
public final class AcmeCertificateManager implements AutoCloseable {
  /** How often a node looks for new ones. */
  static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  private static final Duration RENEWAL_CHECK_INTERVAL = Duration.ofMinutes(1);
  private static final Logger log = LoggerFactory.getLogger(AcmeCertificateManager.class);

  private final CertificateStore common;
  private final BlockingCertificateStore papers;
  private final ServerCertificateProvider listeners;
  private final ScheduledExecutorService looking =
      Executors.newSingleThreadScheduledExecutor(work -> daemon(work, "certificates"));
  private final ScheduledExecutorService keeping =
      Executors.newSingleThreadScheduledExecutor(work -> daemon(work, "acme"));

  /** Of the papers that the listeners have; changed by the looking thread only. */
  private long version = -1;

  /** When certificates were looked after; changed by the keeping thread only, as the next. */
  private long keptNanos;

  /** Whether this node was the one that asks. */
  private boolean wasMine;

  private AcmeCertificateManager(CertificateStore common, ServerCertificateProvider listeners) {
    this.common = common;
    this.papers = BlockingCertificateStore.of(common);
    this.listeners = listeners;
  }

  private static Thread daemon(Runnable work, String name) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    return thread;
  }

  /**
   * Begins; returns when the listeners have what there is, unless the cluster takes too long.
   *
   * @param wanted names of each certificate, the most important first
   * @param domains whose certificates are kept apart once all nodes are upgraded
   * @param isMine whether this node is the one that asks
   */
  public static AcmeCertificateManager start(
      AcmeSettings settings,
      CertificateStore common,
      ServerCertificateProvider listeners,
      Supplier<CompletionStage<List<List<String>>>> wanted,
      HostedDomains domains,
      BooleanSupplier isMine) {
    listeners.useOnDemand(new OnDemandCertificates(new DomainCertificateLoader(domains)));
    AcmeCertificateManager certificates = new AcmeCertificateManager(common, listeners);
    certificates.look();
    var unusedLook =
        certificates.looking.scheduleWithFixedDelay(
            certificates::look,
            POLL_INTERVAL.toMillis(),
            POLL_INTERVAL.toMillis(),
            TimeUnit.MILLISECONDS);
    CertificateRenewer keeper =
        new CertificateRenewer(
            settings, certificates.papers, wanted, isMine, InstantSource.system());
    DomainCertificateRenewer ofDomains =
        new DomainCertificateRenewer(
            settings, certificates.papers, domains, isMine, InstantSource.system());
    var unusedKeep =
        certificates.keeping.scheduleWithFixedDelay(
            () ->
                certificates.keep(
                    keeper,
                    Optional.of(ofDomains).filter(any -> domains.isUpgraded().getAsBoolean()),
                    isMine.getAsBoolean()),
            1,
            POLL_INTERVAL.toSeconds(),
            TimeUnit.SECONDS);
    return certificates;
  }

  /** At once where another node did it until now: that may have died while it asked. */
  private void keep(
      CertificateRenewer keeper, Optional<DomainCertificateRenewer> ofDomains, boolean isMine) {
    boolean isTime = !wasMine || System.nanoTime() - keptNanos >= RENEWAL_CHECK_INTERVAL.toNanos();
    wasMine = isMine;
    if (!isMine || !isTime) {
      return;
    }
    try {
      keeper.renewIfNeeded();
      if (ofDomains.isPresent()) {
        ofDomains.get().renewDue();
      }
      keptNanos = System.nanoTime();
    } catch (IOException e) {
      log.info("Renewal of the domains' certificates has to wait: {}", e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      log.error("cannot run certificate maintenance", e);
    }
  }

  private void look() {
    try {
      long now = BlockingCertificateStore.await(common.version());
      if (now != version) {
        listeners.useClusterCertificates(
            texts(AcmeEntryNames.CERTIFICATE), texts(AcmeEntryNames.ALPN));
        version = now;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      log.debug("cannot read the cluster's shared certificates now", e);
    } catch (RuntimeException e) {
      log.error("the cluster's shared certificates are invalid", e);
    }
  }

  private Map<String, String> texts(String kind) throws IOException, InterruptedException {
    Map<String, String> texts = new TreeMap<>();
    for (String name : BlockingCertificateStore.await(common.names())) {
      if (name.startsWith(kind)) {
        papers.read(name).ifPresent(text -> texts.put(name.substring(kind.length()), text));
      }
    }
    return texts;
  }

  /** The answer to a challenge over HTTP, for any node that is asked (RFC 8555 8.3). */
  public static CompletionStage<Optional<String>> challengeResponse(
      CertificateStore common, String token) {
    return common.read(AcmeEntryNames.TOKEN + token);
  }

  @Override
  public void close() {
    looking.shutdownNow();
    keeping.shutdownNow();
  }
}
