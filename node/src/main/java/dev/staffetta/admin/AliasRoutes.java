package dev.staffetta.admin;

import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.Aliases;
import dev.staffetta.ports.Directory;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.unmarshalling.Unmarshaller;

/**
 * Admin API routes for aliases, account forwarding and postmasters. PUT replaces the targets; POST
 * adds to them.
 */
final class AliasRoutes extends AdminDirectives {
  private final Directory directory;
  private final PerDomainLister domains;
  private final PostmasterLookup postmasters;

  AliasRoutes(Directory directory) {
    this.directory = directory;
    this.domains = new PerDomainLister(directory);
    this.postmasters = new PostmasterLookup(directory);
  }

  Route route() {
    return concat(
        path("aliases", () -> get(() -> parameterOptional("domain", this::listAliases))),
        pathPrefix("aliases", () -> path(this::alias)),
        path("forwards", () -> get(() -> parameterOptional("domain", this::listForwards))),
        pathPrefix("forwards", () -> path(this::forward)),
        path("postmasters", () -> get(() -> respond(postmasters::list))),
        pathPrefix("postmasters", () -> path(name -> get(() -> respond(() -> postmaster(name))))));
  }

  private Route listAliases(Optional<String> domain) {
    return respond(
        () ->
            domains
                .list(domain, directory::aliases)
                .thenApply(all -> all.stream().map(AliasBody::of).toList()));
  }

  private Route alias(String name) {
    return concat(
        put(() -> body(TargetsBody.class, body -> lead(name, body))),
        post(() -> asked(TargetsBody.class, body -> leadToo(name, body))),
        delete(() -> change(() -> directory.removeAlias(AddressValidator.address(name)))));
  }

  private CompletionStage<Void> lead(String name, TargetsBody body) {
    return directory.addAlias(AddressValidator.address(name), body.required());
  }

  private CompletionStage<AliasBody> leadToo(String name, TargetsBody body) {
    return directory
        .extendAlias(AddressValidator.address(name), body.required())
        .thenApply(AliasBody::of);
  }

  private Route listForwards(Optional<String> domain) {
    return respond(
        () ->
            domains
                .list(domain, directory::forwards)
                .thenApply(all -> all.stream().map(ForwardBody::of).toList()));
  }

  private Route forward(String name) {
    return concat(
        put(() -> body(TargetsBody.class, body -> directory.forward(body.forward(name)))),
        post(
            () ->
                asked(
                    TargetsBody.class,
                    body ->
                        directory.extendForward(body.forward(name)).thenApply(ForwardBody::of))),
        delete(() -> change(() -> directory.removeForward(AddressValidator.account(name)))));
  }

  private CompletionStage<PostmasterLookup.PostmasterBody> postmaster(String domain) {
    return directory
        .postmaster(AddressValidator.domain(domain))
        .thenApply(PostmasterLookup.PostmasterBody::of);
  }

  private <B, T> Route asked(Class<B> type, Function<B, CompletionStage<T>> change) {
    return entity(
        Unmarshaller.entityToString(),
        json -> respond(() -> change.apply(AdminJson.read(json, type))));
  }

  /**
   * A request's body that leads mail on.
   *
   * @param keep whether a copy stays, where it is an account's
   */
  record TargetsBody(Optional<List<String>> targets, Optional<Boolean> keep) {
    List<MailAddress> required() {
      List<String> named = targets.orElse(List.of());
      if (named.isEmpty()) {
        throw new IllegalArgumentException("'targets' names no address");
      }
      return named.stream().map(ForwardTargetParser::address).toList();
    }

    Aliases.Forward forward(String account) {
      return new Aliases.Forward(AddressValidator.account(account), required(), keep.orElse(false));
    }
  }

  /** An alias as the API shows it. */
  record AliasBody(String address, List<String> targets) {
    static AliasBody of(Aliases.Alias alias) {
      return new AliasBody(alias.address().toString(), ForwardTargetParser.texts(alias.targets()));
    }
  }

  /** An account that forwards its mail, as the API shows it. */
  record ForwardBody(String address, List<String> targets, boolean keep) {
    static ForwardBody of(Aliases.Forward forward) {
      return new ForwardBody(
          forward.account().address(),
          ForwardTargetParser.texts(forward.targets()),
          forward.keepsCopy());
    }
  }
}
