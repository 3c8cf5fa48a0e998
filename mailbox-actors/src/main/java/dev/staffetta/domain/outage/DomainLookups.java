package dev.staffetta.domain.outage;

import com.google.common.collect.Streams;
import dev.staffetta.async.Stages;
import dev.staffetta.domain.account.AccountWitness;
import dev.staffetta.domain.entity.AddressResolution;
import dev.staffetta.domain.entity.DomainCommand;
import dev.staffetta.domain.entity.DomainDecisions;
import dev.staffetta.domain.entity.DomainDkimKeys;
import dev.staffetta.domain.entity.DomainRequests;
import dev.staffetta.domain.entity.DomainWitnesses;
import dev.staffetta.domain.entity.ResolveReply;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.Aliases;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.EntitySharding;
import dev.staffetta.sharding.LeaderService;
import dev.staffetta.store.PartitionOutages;
import dev.staffetta.store.Store;
import dev.staffetta.store.jobs.JobTimer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The reads of a domain that logins and mail need. They go to its entity or, while its partition
 * has no quorum, to a surviving replica that the {@link DomainWitnesses} show to be current. What
 * cannot be known is a temporary error. Thread-safe.
 */
public final class DomainLookups {
  private static final Duration SURVIVOR_TIMEOUT = Duration.ofSeconds(3);

  private static final ResolveReply NOT_HOSTED =
      new ResolveReply(new AddressResolution.NoSuchDomain(), 0, Map.of());

  private final Store store;
  private final DomainRequests domains;
  private final DomainWitnesses witnesses;
  private final AccountWitness accounts;
  private final LeaderService<SurvivorQuery> survivors;

  /** Also starts to answer other nodes, and to keep the witnesses complete. */
  public DomainLookups(
      Store store,
      EntitySharding shards,
      AccountWitness accounts,
      Optional<MailAddress> postmaster) {
    ActorSystem<?> system = shards.system();
    this.store = store;
    this.domains = new DomainRequests(shards);
    this.witnesses = domains.witnesses();
    this.accounts = accounts;
    this.survivors =
        new LeaderService<>(
            system, "domain-survivors", new SurvivorResponder(system, store, postmaster)::answer);
    new WitnessBackfill(store, witnesses).start(JobTimer.of(system));
  }

  /** Looks up a local part in its domain. */
  public CompletionStage<ResolveReply> resolve(String domain, String localPart) {
    return read(
        domain,
        replyTo -> new DomainCommand.Resolve(localPart, replyTo),
        () ->
            resolveAtSurvivor(domain, localPart)
                .thenCompose(reply -> requireCertain(domain, reply)));
  }

  /** Looks up a domain, for its settings and for whether it is hosted here. */
  public CompletionStage<ResolveReply> resolveDomain(String domain) {
    return read(
        domain,
        replyTo -> new DomainCommand.Resolve(DomainDecisions.POSTMASTER, replyTo),
        () -> resolveAtSurvivor(domain, DomainDecisions.POSTMASTER));
  }

  /** A domain's aliases, ascending; refused with NONEXISTENT if it is not hosted here. */
  public CompletionStage<List<Aliases.Alias>> aliases(String domain) {
    return read(domain, DomainCommand.ListAliases::new, () -> aliasesAtSurvivor(domain));
  }

  /** A domain's DKIM keys. If it is not hosted here, there are none, or NONEXISTENT is thrown. */
  public CompletionStage<DomainDkimKeys> dkimKeys(String domain) {
    return read(
        domain,
        DomainCommand.ListDkimKeys::new,
        () ->
            askSurvivor(
                domain,
                new DomainDkimKeys(List.of(), false),
                (version, replyTo) -> new SurvivorQuery.ReadDkimKeys(domain, version, replyTo)));
  }

  private <R> CompletionStage<R> read(
      String domain,
      Function<ActorRef<EntityReply<R>>, DomainCommand> query,
      Supplier<CompletionStage<R>> fallback) {
    return store
        .outages()
        .read(store.partitionOf(domain), () -> domains.ask(domain, query), fallback);
  }

  private CompletionStage<ResolveReply> resolveAtSurvivor(String domain, String localPart) {
    return askSurvivor(
        domain,
        NOT_HOSTED,
        (version, replyTo) ->
            new SurvivorQuery.ResolveAddress(domain, version, localPart, replyTo));
  }

  private CompletionStage<List<Aliases.Alias>> aliasesAtSurvivor(String domain) {
    List<Aliases.Alias> all = new ArrayList<>();
    return witnesses
        .recordedVersion(domain)
        .thenApply(
            version ->
                version.orElseThrow(() -> PartitionOutages.noLeader(store.partitionOf(domain))))
        .thenCompose(
            version -> Stages.repeat("", after -> readAliases(domain, version, after, all)))
        .thenApply(done -> all);
  }

  /** Adds a page to a list, and returns its last local part. */
  private CompletionStage<Optional<String>> readAliases(
      String domain, long version, String after, List<Aliases.Alias> all) {
    return survivors
        .<SurvivorQuery.AliasPage>askSurvivor(
            store.partitionOf(domain),
            replyTo -> new SurvivorQuery.ReadAliases(domain, version, after, replyTo),
            SURVIVOR_TIMEOUT)
        .thenApply(
            page -> {
              all.addAll(page.aliases());
              return Streams.findLast(page.aliases().stream())
                  .map(alias -> alias.address().localPart());
            });
  }

  private <R> CompletionStage<R> askSurvivor(
      String domain,
      R ifNotHosted,
      BiFunction<Long, ActorRef<EntityReply<R>>, SurvivorQuery> query) {
    return witnesses
        .recordedVersion(domain)
        .thenCompose(
            version ->
                version.isEmpty()
                    ? CompletableFuture.completedStage(ifNotHosted)
                    : survivors.<R>askSurvivor(
                        store.partitionOf(domain),
                        replyTo -> query.apply(version.get(), replyTo),
                        SURVIVOR_TIMEOUT));
  }

  /** An unknown address, or one that only the catch-all takes, may be that of a new account. */
  private CompletionStage<ResolveReply> requireCertain(String domain, ResolveReply reply) {
    AddressResolution found = reply.resolution();
    if (found instanceof AddressResolution.Unknown
        || (found instanceof AddressResolution.Alias alias
            && alias.kind() == AddressResolution.Alias.Kind.ANYBODY)) {
      throw PartitionOutages.noLeader(store.partitionOf(domain));
    }
    return found
        .owner()
        .map(account -> accounts.confirm(account, reply.version()))
        .orElseGet(Stages::done)
        .thenApply(confirmed -> reply);
  }
}
