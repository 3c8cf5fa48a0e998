package dev.staffetta.load.provider;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Iterables;
import dev.staffetta.load.Parallel;
import dev.staffetta.load.provider.OpenLoop.Outcome;
import dev.staffetta.load.provider.ProviderServer.Ports;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;

/** Warms up a started server, runs the steps, and verifies its work. */
final class Measurement implements AutoCloseable {
  private static final int WARM_UP_CLIENTS = 6;
  private static final int TIMED_LOGINS = 10;

  /** The share of the saturation throughput at which the search begins. */
  private static final double FIRST_LOAD = 0.6;

  private final ProviderServer server;
  private final Ports ports;
  private final ProviderReport report;
  private final BusyHour hour;
  private final TlsClients tls;
  private final Clients clients;

  Measurement(ProviderServer server, Ports ports, Environment environment, ProviderReport report)
      throws IOException, CertificateException {
    this.server = server;
    this.ports = ports;
    this.report = report;
    this.hour = new BusyHour(environment.population(), 1);
    this.tls = new TlsClients(environment.certificate());
    this.clients = new Clients(ports, environment, tls);
  }

  /** Returns the step with the highest rate that held; at a fixed rate, the last step. */
  Optional<Step> run(Plan plan) throws Exception {
    clients.verifyChecks(server.filterMarks(), this::awaitDelivery);
    clients.openIdleConnections();
    report.progress("set up");
    Duration quarter = server.warmUp(plan.warmUp()).dividedBy(4);
    // Hashing is compiled after a few logins, and would only take time from the other code.
    saturate(quarter.multipliedBy(3), request -> !Population.isHashing(request.account()));
    double saturation = saturate(quarter, request -> true);
    report.progress("warmed up; saturated at " + Math.round(saturation) + " requests/s");

    RateSearch search = RateSearch.from(FIRST_LOAD * saturation);
    Optional<Step> result = Optional.empty();
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < plan.steps(); i++) {
      Step step = runStep(plan.fixedRate().orElse(search.next()), plan.stepDuration());
      report.step(step);
      steps.add(step);
      search = search.after(step.hasHeld());
      if (step.hasHeld() || plan.fixedRate().isPresent()) {
        result = Optional.of(step);
      }
    }
    double hashMillis =
        loginCpuMillis(Population.HASHING_CLASS) - loginCpuMillis(Population.HASHING_CLASS + 1);
    report.progress("verified " + clients.verifyMail());
    if (result.isEmpty()) {
      report.progress("no rate held; these figures of the lowest rate are not a result");
    }
    report.result(result.orElse(Iterables.getLast(steps)), hashMillis);
    return result;
  }

  @Override
  public void close() throws IOException {
    clients.close();
  }

  /** Sends requests in a closed loop, and returns the throughput. */
  private double saturate(Duration duration, Predicate<Request> filter) throws Exception {
    long start = System.nanoTime();
    AtomicInteger sent = new AtomicInteger();
    DoubleSupplier rate = () -> sent.get() * 1e9 / (System.nanoTime() - start);
    Parallel.run(
        WARM_UP_CLIENTS,
        client -> {
          do {
            Request request;
            synchronized (hour) {
              request = hour.next(rate.getAsDouble(), 0);
            }
            if (filter.test(request)) {
              clients.send(request);
              sent.incrementAndGet();
            }
          } while (System.nanoTime() - start < duration.toNanos());
          return client;
        });
    awaitDelivery();
    return rate.getAsDouble();
  }

  private Step runStep(double rate, Duration duration) throws Exception {
    List<Request> schedule = hour.schedule(rate, duration);
    Usage before = Usage.read(server, tls);
    List<Outcome> outcomes = OpenLoop.run(schedule, clients::send);
    Duration queueDelay = awaitDelivery();
    return new Step(
        rate, outcomes, queueDelay, Usage.read(server, tls).since(before), server.memoryBytes());
  }

  private Duration awaitDelivery() throws IOException, InterruptedException {
    Stopwatch waited = Stopwatch.createStarted();
    while (server.hasQueuedMail() || !clients.isAllRelayed()) {
      if (waited.elapsed().compareTo(ProviderServer.REPLY_TIMEOUT) > 0) {
        throw new IOException("accepted mail is still undelivered after " + waited);
      }
      Thread.sleep(10);
    }
    return waited.elapsed();
  }

  /** Repeats one account's login, so the result would show a cache that skips the hash. */
  private double loginCpuMillis(int account) throws IOException {
    Usage before = Usage.read(server, tls);
    for (int i = 0; i < TIMED_LOGINS; i++) {
      ports.login(Population.address(account)).close();
    }
    return (double) Usage.read(server, tls).since(before).totalCpuMillis() / TIMED_LOGINS;
  }
}
