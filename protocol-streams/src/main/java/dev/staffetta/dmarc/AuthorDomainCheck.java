package dev.staffetta.dmarc;

import dev.staffetta.dmarc.DmarcResult.PublishedRecord;
import dev.staffetta.ports.DnsResolver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Evaluates DMARC for one author domain. */
final class AuthorDomainCheck {
  /** Whether a domain may speak for the author's (RFC 9989 4.10.2). */
  private enum Alignment {
    NO,
    /** DNS does not answer. */
    UNKNOWN,
    YES;

    Alignment or(Alignment other) {
      return compareTo(other) >= 0 ? this : other;
    }
  }

  private final DmarcRecordResolver records;
  private final String author;
  private final AuthenticatedIdentifiers vouchers;

  /** Identifiers whose SPF or DKIM check ended in temperror. */
  private final AuthenticatedIdentifiers undecided;

  AuthorDomainCheck(
      DmarcRecordResolver records,
      String author,
      AuthenticatedIdentifiers vouchers,
      AuthenticatedIdentifiers undecided) {
    this.undecided = undecided;

    this.records = records;
    this.author = author;
    this.vouchers = vouchers;
  }

  CompletionStage<DmarcResult> result() {
    return records
        .policyWalk(author)
        .thenCompose(
            walk -> {
              Optional<PublishedRecord> published =
                  walk.policy()
                      .flatMap(
                          place ->
                              place
                                  .record()
                                  .effective()
                                  .map(record -> new PublishedRecord(place.domain(), record)));
              if (!walk.isWhole()) {
                return done(
                    DmarcResult.temporaryError(
                        author,
                        vouchers.atStakeFor(author),
                        "temporary DNS failure looking up the DMARC policy of " + author));
              }
              return published
                  .map(this::check)
                  .orElseGet(
                      () -> without(DmarcVerdict.NONE, author + " publishes no DMARC policy"));
            });
  }

  private CompletionStage<DmarcResult> without(DmarcVerdict verdict, String reason) {
    return done(DmarcResult.withoutPolicy(verdict, Optional.of(author), reason));
  }

  private CompletionStage<DmarcResult> check(PublishedRecord published) {
    DmarcRecord record = published.record();
    return any(vouchers.spf(), record.isSpfStrict())
        .thenCombine(
            any(vouchers.dkim(), record.isDkimStrict()),
            (spf, dkim) ->
                switch (spf.or(dkim)) {
                  case YES -> done(passed(published, spf, dkim));
                  case UNKNOWN ->
                      undecided(
                          published,
                          "temporary DNS failure looking up the organizational domain of "
                              + author);
                  case NO -> withoutPass(published);
                })
        .thenCompose(result -> result);
  }

  /** An aligned identifier that could not be checked may still pass (RFC 9989 5.3.5). */
  private CompletionStage<DmarcResult> withoutPass(PublishedRecord published) {
    return any(undecided.spf(), published.record().isSpfStrict())
        .thenCombine(any(undecided.dkim(), published.record().isDkimStrict()), Alignment::or)
        .thenCompose(
            alignment ->
                alignment == Alignment.NO
                    ? failed(published)
                    : undecided(
                        published,
                        "temporary DNS failure looking up an SPF record or DKIM key"
                            + " of "
                            + author));
  }

  private CompletionStage<DmarcResult> undecided(PublishedRecord published, String reason) {
    return failed(published)
        .thenApply(failure -> DmarcResult.temporaryError(author, failure.policyAtStake(), reason));
  }

  private DmarcResult passed(PublishedRecord published, Alignment spf, Alignment dkim) {
    boolean isSpf = spf == Alignment.YES;
    boolean isDkim = dkim == Alignment.YES;
    return new DmarcResult(
        DmarcVerdict.PASS,
        DmarcPolicy.NONE,
        Optional.of(author),
        Optional.of(published),
        isSpf,
        isDkim,
        (isSpf && isDkim
                ? "aligned SPF and DKIM pass"
                : isSpf ? "aligned SPF pass" : "aligned DKIM pass")
            + " for "
            + author);
  }

  private CompletionStage<DmarcResult> failed(PublishedRecord published) {
    DmarcRecord record = published.record();
    if (published.domain().equals(author)) {
      return done(failed(published, record.policy()));
    }
    if (record.missing().isEmpty()) {
      return done(failed(published, record.subdomainPolicy(true)));
    }
    // RFC 9989 A.4: a domain exists if it has any record.
    return records
        .texts(author)
        .thenApply(
            answer -> {
              if (answer instanceof DnsResolver.Answer.Failed) {
                DmarcPolicy stricter =
                    record.subdomainPolicy(true).orStricter(record.subdomainPolicy(false));
                return DmarcResult.temporaryError(
                    author,
                    failed(published, stricter).policy(),
                    "temporary DNS failure checking whether " + author + " exists");
              }
              boolean isMissing =
                  answer instanceof DnsResolver.Answer.NoRecords<String> nothing
                      && nothing.isNoSuchName();
              return failed(published, record.subdomainPolicy(!isMissing));
            });
  }

  private DmarcResult failed(PublishedRecord published, DmarcPolicy wanted) {
    boolean isTest = published.record().isTest();
    return new DmarcResult(
        DmarcVerdict.FAIL,
        isTest ? wanted.milder() : wanted,
        Optional.of(author),
        Optional.of(published),
        false,
        false,
        "no aligned SPF or DKIM pass for %s, and the policy of %s is %s%s"
            .formatted(author, published.domain(), wanted.text(), isTest ? ", in test mode" : ""));
  }

  private CompletionStage<Alignment> any(List<String> domains, boolean isStrict) {
    CompletionStage<Alignment> any = done(Alignment.NO);
    for (String domain : domains) {
      any = any.thenCombine(alignment(domain, isStrict), Alignment::or);
    }
    return any;
  }

  private CompletionStage<Alignment> alignment(String domain, boolean isStrict) {
    if (domain.equals(author)) {
      return done(Alignment.YES);
    }
    if (isStrict || !top(domain).equals(top(author))) {
      return done(Alignment.NO);
    }
    return records
        .walk(author)
        .thenCompose(
            own -> {
              if (!own.isWhole()) {
                return done(Alignment.UNKNOWN);
              }
              String organization = own.organizationalDomain();
              if (!("." + domain).endsWith("." + organization)) {
                return done(Alignment.NO);
              }
              return records.walk(domain).thenApply(walk -> alignment(walk, organization));
            });
  }

  private static Alignment alignment(DnsTreeWalk walk, String organization) {
    if (!walk.isWhole()) {
      return Alignment.UNKNOWN;
    }
    return walk.organizationalDomain().equals(organization) ? Alignment.YES : Alignment.NO;
  }

  private static String top(String domain) {
    return domain.substring(domain.lastIndexOf('.') + 1);
  }

  private static <T> CompletionStage<T> done(T value) {
    return CompletableFuture.completedFuture(value);
  }
}
