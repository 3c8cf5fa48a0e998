package dev.staffetta.limits;

import dev.staffetta.account.StoredQuotas;
import dev.staffetta.model.Page;
import dev.staffetta.ports.DirectoryListing;
import dev.staffetta.ports.DomainSettingsStore;
import dev.staffetta.ports.UsageReport;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** {@link UsageReport} from the directory's lists and the accounts' counters in the store. */
public final class StoredUsageReport implements UsageReport {
  private static final int PARALLEL_DOMAINS = 16;

  private final Supplier<DirectoryListing> listing;
  private final StoredQuotas quotas;
  private final DomainSettingsStore settings;
  private final Materializer materializer;

  /** The totals over all accounts of a domain. */
  record Totals(long accounts, long usedBytes) {}

  /**
   * Creates the report.
   *
   * @param listing not called before the first report
   */
  public StoredUsageReport(
      Supplier<DirectoryListing> listing,
      StoredQuotas quotas,
      DomainSettingsStore settings,
      Materializer materializer) {
    this.listing = listing;
    this.quotas = quotas;
    this.settings = settings;
    this.materializer = materializer;
  }

  @Override
  public CompletionStage<Page<UsageReport.AccountUsage>> accounts(DirectoryListing.Query query) {
    return listing
        .get()
        .accounts(query)
        .thenCompose(
            page ->
                quotas
                    .quotas(page.items())
                    .thenApply(
                        found ->
                            page.map(
                                account ->
                                    new UsageReport.AccountUsage(account, found.get(account)))));
  }

  @Override
  public CompletionStage<Page<UsageReport.DomainUsage>> domains(DirectoryListing.Query query) {
    return listing
        .get()
        .domains(query)
        .thenCompose(
            page ->
                Source.from(page.items())
                    .mapAsync(PARALLEL_DOMAINS, this::of)
                    .runWith(Sink.seq(), materializer)
                    .thenApply(all -> new Page<>(all, page.next())));
  }

  @Override
  public CompletionStage<UsageReport.DomainUsage> complete(
      String domain, long accounts, long usedBytes) {
    return DirectoryListing.all(
            DirectoryListing.Query.ALL.withDomain(domain), listing.get()::aliases)
        .runFold(0L, (count, alias) -> count + 1, materializer)
        .thenCombine(
            settings.cached(domain),
            (aliases, limits) ->
                new UsageReport.DomainUsage(domain, accounts, aliases, usedBytes, limits));
  }

  /** As {@link #totals}, without the bytes of accounts whose partitions have no quorum. */
  CompletionStage<Totals> reachableTotals(String domain) {
    return DirectoryListing.all(
            DirectoryListing.Query.ALL.withDomain(domain), listing.get()::accounts)
        .grouped(DirectoryListing.MAX_LIMIT)
        .mapAsync(
            1,
            page ->
                quotas.reachableUsedBytes(page).thenApply(bytes -> new Totals(page.size(), bytes)))
        .runFold(
            new Totals(0, 0),
            (sum, page) ->
                new Totals(sum.accounts() + page.accounts(), sum.usedBytes() + page.usedBytes()),
            materializer);
  }

  private CompletionStage<Totals> totals(String domain) {
    return DirectoryListing.all(DirectoryListing.Query.ALL.withDomain(domain), this::accounts)
        .runFold(
            new Totals(0, 0),
            (sum, accountUsage) ->
                new Totals(sum.accounts() + 1, sum.usedBytes() + accountUsage.quota().used()),
            materializer);
  }

  @Override
  public CompletionStage<UsageReport.DomainUsage> of(String domain) {
    return totals(domain)
        .thenCompose(totals -> complete(domain, totals.accounts(), totals.usedBytes()));
  }
}
