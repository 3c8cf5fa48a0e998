package dev.staffetta.admin;

import dev.staffetta.dkim.DkimAlgorithm;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.DkimKeys;
import dev.staffetta.zone.DomainDnsAdvisor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.unmarshalling.Unmarshaller;

/** Admin API routes for domains and their DKIM keys. */
final class DomainRoutes extends AdminDirectives {
  private final Directory directory;
  private final Supplier<DomainDnsAdvisor> advice;

  DomainRoutes(Directory directory, Supplier<DomainDnsAdvisor> advice) {
    this.directory = directory;
    this.advice = advice;
  }

  Route route() {
    return concat(
        path("domains", () -> get(() -> respond(directory::domains))),
        pathPrefix("domains", () -> path(this::domain)),
        pathPrefix("domains", () -> pathPrefix(this::dkim)),
        pathPrefix("domains", () -> pathPrefix(this::advice)));
  }

  private Route advice(String domain) {
    return concat(
        path(
            "records",
            () -> get(() -> respond(() -> advice.get().records(AddressValidator.domain(domain))))),
        path(
            "check",
            () -> get(() -> respond(() -> advice.get().check(AddressValidator.domain(domain))))));
  }

  private Route domain(String name) {
    return concat(
        put(() -> change(() -> directory.addDomain(AddressValidator.domain(name)))),
        delete(() -> change(() -> directory.removeDomain(AddressValidator.domain(name)))));
  }

  private Route dkim(String domain) {
    Supplier<Route> keys =
        () ->
            concat(
                pathEnd(() -> get(() -> respond(() -> dkimKeys(domain)))),
                pathEnd(
                    () ->
                        post(
                            () ->
                                entity(
                                    Unmarshaller.entityToString(),
                                    json ->
                                        respond(
                                            () ->
                                                addDkimKey(
                                                    domain,
                                                    AdminJson.read(json, DkimBody.class)))))),
                path(
                    selector ->
                        delete(
                            () ->
                                change(
                                    () ->
                                        directory.removeDkimKey(
                                            AddressValidator.domain(domain), selector)))),
                pathPrefix(
                    selector ->
                        path(
                            "activate",
                            () ->
                                post(
                                    () ->
                                        change(
                                            () ->
                                                directory.activateDkimKey(
                                                    AddressValidator.domain(domain), selector))))));
    return pathPrefix("dkim", keys);
  }

  private CompletionStage<List<DkimKeyBody>> dkimKeys(String domain) {
    return directory
        .dkimKeys(AddressValidator.domain(domain))
        .thenApply(keys -> keys.stream().map(DkimKeyBody::of).toList());
  }

  private CompletionStage<DkimKeyBody> addDkimKey(String domain, DkimBody body) {
    return directory
        .addDkimKey(AddressValidator.domain(domain), body.selector(), body.required())
        .thenApply(DkimKeyBody::of);
  }

  /** A request's body that makes a key. */
  record DkimBody(Optional<String> selector, Optional<String> algorithm) {
    DkimAlgorithm required() {
      String wanted = algorithm.orElse(DkimAlgorithm.RSA_SHA256.keyType());
      return Stream.of(DkimAlgorithm.values())
          .filter(known -> known.keyType().equals(wanted))
          .findFirst()
          .orElseThrow(
              () ->
                  new IllegalArgumentException(
                      "'algorithm' must be rsa or ed25519, not '" + wanted + "'"));
    }
  }

  /** A key as the API shows it. */
  record DkimKeyBody(
      String selector, String algorithm, boolean active, String name, String record) {
    static DkimKeyBody of(DkimKeys.Key key) {
      return new DkimKeyBody(
          key.selector(), key.algorithm().keyType(), key.isActive(), key.name(), key.record());
    }
  }
}
