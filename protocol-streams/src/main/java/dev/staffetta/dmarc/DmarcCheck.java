package dev.staffetta.dmarc;

import dev.staffetta.config.DomainName;
import dev.staffetta.ports.DnsResolver;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Evaluates DMARC for a message (RFC 9989 5.3). DNS queries per message are limited: 8 records per
 * domain, for at most 4 author domains and for the domains that authenticated the message.
 */
public final class DmarcCheck {
  private final DnsResolver names;

  public DmarcCheck(DnsResolver names) {
    this.names = names;
  }

  /**
   * Checks a message. Of several authors' domains each is checked, and the worst counts (RFC 9989
   * 11.5): a message may not hide a forged author behind a true one.
   *
   * @param spf the domain of the envelope's sender, if SPF passed; without a sender the client's
   *     own name (RFC 7208 2.4)
   * @param dkim domains whose signatures passed
   */
  public CompletionStage<DmarcResult> check(
      AuthorDomains authors, Optional<String> spf, List<String> dkim) {
    return check(authors, spf, dkim, Optional.empty(), List.of(), UnaryOperator.identity());
  }

  /**
   * The same where SPF or DKIM lookups failed, or DMARC's own may not be answered.
   *
   * @param undecidedSpf the domain for which SPF ended in temperror
   * @param undecidedDkim domains whose signatures did
   * @param deadline turns a lookup that takes too long into one that failed
   */
  public CompletionStage<DmarcResult> check(
      AuthorDomains authors,
      Optional<String> spf,
      List<String> dkim,
      Optional<String> undecidedSpf,
      List<String> undecidedDkim,
      UnaryOperator<CompletionStage<DnsResolver.Answer<String>>> deadline) {
    DmarcRecordResolver records =
        new DmarcRecordResolver(name -> deadline.apply(names.txtRecords(name)));
    AuthenticatedIdentifiers vouchers = vouchers(spf, dkim);
    AuthenticatedIdentifiers undecided = vouchers(undecidedSpf, undecidedDkim);
    CompletionStage<List<DmarcResult>> all = CompletableFuture.completedStage(List.of());
    for (String author : authors.domains()) {
      CompletionStage<DmarcResult> result =
          new AuthorDomainCheck(records, author, vouchers, undecided).result();
      all = all.thenCombine(result, DmarcCheck::append);
    }
    return all.thenApply(results -> worst(results, authors.isWhole()));
  }

  private static AuthenticatedIdentifiers vouchers(Optional<String> spf, List<String> dkim) {
    return new AuthenticatedIdentifiers(
        spf.map(DmarcCheck::name).stream().toList(),
        dkim.stream().map(DmarcCheck::name).distinct().toList());
  }

  private static String name(String domain) {
    String name = DomainName.normalize(domain);
    return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
  }

  private static List<DmarcResult> append(List<DmarcResult> results, DmarcResult next) {
    List<DmarcResult> longer = new ArrayList<>(results);
    longer.add(next);
    return longer;
  }

  private static DmarcResult worst(List<DmarcResult> results, boolean isWhole) {
    DmarcResult worst =
        results.stream()
            .max(
                Comparator.comparing(DmarcResult::policyAtStake).thenComparing(DmarcCheck::badness))
            .orElseGet(
                () ->
                    DmarcResult.withoutPolicy(
                        DmarcVerdict.NONE,
                        Optional.empty(),
                        "the From field has no address with a domain"));
    boolean mayBeRejected =
        worst.verdict() == DmarcVerdict.TEMPERROR && worst.policyAtStake() == DmarcPolicy.REJECT;
    if (isWhole || mayBeRejected) {
      return worst;
    }
    // Whoever names so many, or what can be no domain, wants that one of them is not checked.
    return new DmarcResult(
        DmarcVerdict.FAIL,
        worst.policy().orStricter(DmarcPolicy.QUARANTINE),
        worst.authorDomain(),
        worst.published(),
        false,
        false,
        "the From field has too many domains, or an invalid one");
  }

  private static int badness(DmarcResult result) {
    return switch (result.verdict()) {
      case PASS -> 0;
      case NONE -> 1;
      case TEMPERROR -> 2;
      case FAIL -> 3;
    };
  }
}
