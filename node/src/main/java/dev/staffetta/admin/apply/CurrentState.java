package dev.staffetta.admin.apply;

import com.google.common.collect.Maps;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Aliases;
import dev.staffetta.ports.DeliveryService;
import dev.staffetta.ports.Directory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The cluster's current state of the domains that a file names.
 *
 * @param hosted the settings of each existing domain that is declared or that a target belongs to
 * @param contents the contents of the declared domains that exist
 * @param unknownTargets targets in undeclared hosted domains that match no account or alias
 */
public record CurrentState(
    Map<String, DomainSettings> hosted,
    Map<String, Contents> contents,
    Set<MailAddress> unknownTargets) {

  private static final int PARALLEL_READS = 16;

  /** The accounts, aliases and forwards of a domain, by local part, and its alias domains. */
  record Contents(
      Map<String, AccountId> accounts,
      Map<String, Aliases.Alias> aliases,
      Map<String, Aliases.Forward> forwards,
      List<String> aliasDomains) {
    static final Contents NONE = new Contents(Map.of(), Map.of(), Map.of(), List.of());
  }

  /** Reads the current state without changing anything. */
  public static CompletionStage<CurrentState> load(
      Declaration declared, ApplyPorts ports, Materializer materializer) {
    Set<String> declaredDomains = declared.domains().keySet();
    List<MailAddress> undeclaredTargets =
        declared
            .targets()
            .map(Declaration.At::value)
            .filter(target -> !declaredDomains.contains(target.domain()))
            .distinct()
            .toList();
    List<String> domainNames =
        Stream.of(
                declaredDomains.stream(),
                declared.domains().values().stream().flatMap(domain -> domain.aliasOf().stream()),
                undeclaredTargets.stream().map(MailAddress::domain))
            .flatMap(names -> names)
            .distinct()
            .toList();
    return readEach(domainNames, name -> settings(name, ports), materializer)
        .thenCompose(
            hosted ->
                readEach(
                        declaredDomains.stream().filter(hosted::containsKey).toList(),
                        name -> contents(name, ports).thenApply(Optional::of),
                        materializer)
                    .thenCombine(
                        readEach(
                            undeclaredTargets.stream()
                                .filter(target -> hosted.containsKey(target.domain()))
                                .toList(),
                            target ->
                                ports
                                    .deliveries()
                                    .find(target)
                                    .thenApply(
                                        status ->
                                            Optional.of(status)
                                                .filter(
                                                    DeliveryService.RecipientStatus.UNKNOWN
                                                        ::equals)),
                            materializer),
                        (contents, unknown) ->
                            new CurrentState(hosted, contents, unknown.keySet())));
  }

  Contents of(String domain) {
    return contents.getOrDefault(domain, Contents.NONE);
  }

  DomainSettings settingsOf(String domain) {
    return hosted.getOrDefault(domain, DomainSettings.NONE);
  }

  private static CompletionStage<Optional<DomainSettings>> settings(
      String domain, ApplyPorts ports) {
    return ports
        .settings()
        .current(domain)
        .handle(
            (found, failure) -> {
              if (failure != null && Refusal.of(failure).code() != Refusal.Code.NONEXISTENT) {
                throw Refusal.of(failure);
              }
              return Optional.ofNullable(found);
            });
  }

  private static CompletionStage<Contents> contents(String domain, ApplyPorts ports) {
    Directory directory = ports.directory();
    return directory
        .accounts(domain)
        .thenCompose(
            accounts ->
                directory
                    .aliases(domain)
                    .thenCompose(
                        aliases ->
                            directory
                                .forwards(domain)
                                .thenCombine(
                                    ports.identities().aliasDomains().of(domain),
                                    (forwards, aliasDomains) ->
                                        new Contents(
                                            Maps.uniqueIndex(accounts, AccountId::localPart),
                                            Maps.uniqueIndex(
                                                aliases, alias -> alias.address().localPart()),
                                            Maps.uniqueIndex(
                                                forwards, forward -> forward.account().localPart()),
                                            aliasDomains))));
  }

  private static <K, V> CompletionStage<Map<K, V>> readEach(
      List<K> keys, Function<K, CompletionStage<Optional<V>>> read, Materializer materializer) {
    return Source.from(keys)
        .mapAsyncUnordered(
            PARALLEL_READS, key -> read.apply(key).thenApply(value -> Pair.create(key, value)))
        .filter(pair -> pair.second().isPresent())
        .runWith(Sink.seq(), materializer)
        .thenApply(
            pairs ->
                pairs.stream()
                    .collect(Collectors.toMap(Pair::first, pair -> pair.second().orElseThrow())));
  }
}
