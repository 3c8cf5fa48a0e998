package dev.staffetta.spf;

import dev.staffetta.ports.Names;
import dev.staffetta.ports.Names.Answer;
import dev.staffetta.spf.SpfRecord.Directive;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * One SPF check of one client (RFC 7208 4, check_host).
 *
 * <p>Queries DNS only for what the next term needs. {@link SpfLimits} bounds the number of queries,
 * and thereby the depth of includes. It has no clock: the caller sets the timeout.
 */
public final class SpfCheck {
  private static final int LONGEST_REASON = 300;

  private final SpfClaim claim;
  private final Lookups lookups;

  private SpfCheck(SpfClaim claim, Lookups lookups) {
    this.claim = claim;
    this.lookups = lookups;
  }

  /**
   * The verdict on a client. The stage never fails.
   *
   * @param receiver the name of the server that asks, which explanations may tell
   */
  public static CompletionStage<SpfVerdict> of(
      SpfClaim claim, String receiver, Instant now, Names names) {
    SpfCheck check = new SpfCheck(claim, new Lookups(claim, receiver, now, names));
    return Stages.done(claim.domain())
        .thenCompose(check::checkHost)
        .thenCompose(check::explained)
        .exceptionally(
            e -> check.verdict(Outcome.of(SpfResult.TEMPERROR, "DNS cannot be asked"), ""));
  }

  private SpfVerdict verdict(Outcome outcome, String explanation) {
    String reason = outcome.reason();
    return new SpfVerdict(
        outcome.result(),
        claim.identity(),
        claim.domain(),
        reason.length() <= LONGEST_REASON ? reason : reason.substring(0, LONGEST_REASON) + "...",
        Optional.of(explanation).filter(text -> !text.isEmpty()));
  }

  /** RFC 7208 6.2: whatever is wrong with an explanation, it is only left out. */
  private CompletionStage<SpfVerdict> explained(Outcome outcome) {
    if (outcome.result() != SpfResult.FAIL || outcome.explanation().isEmpty()) {
      return Stages.done(verdict(outcome, ""));
    }
    MacroString name = outcome.explanation().get().name();
    String domain = outcome.explanation().get().domain();
    return lookups
        .name(Optional.of(name), domain)
        .thenCompose(lookups::texts)
        .thenCompose(texts -> explanation(texts.orNone(), domain))
        .thenApply(text -> verdict(outcome, text));
  }

  private CompletionStage<String> explanation(List<String> texts, String domain) {
    if (texts.size() != 1 || texts.get(0).length() > SpfLimits.RECORD) {
      return Stages.done("");
    }
    try {
      return lookups
          .expand(MacroString.explanation(texts.get(0)), domain, SpfLimits.EXPLANATION)
          .thenApply(text -> isShown(text) ? text : "");
    } catch (SpfSyntaxException e) {
      return Stages.done("");
    }
  }

  /** It goes into a reply; a macro may have brought in what no record can. */
  private static boolean isShown(String text) {
    return text.length() <= SpfLimits.EXPLANATION
        && text.chars().allMatch(c -> c >= ' ' && c <= '~');
  }

  /** RFC 7208 4.3 and 4.4. */
  private CompletionStage<Outcome> checkHost(String domain) {
    return DnsName.isValid(domain) && domain.indexOf('.') > 0
        ? lookups.texts(domain).thenCompose(texts -> choose(texts, domain))
        : Stages.done(Outcome.of(SpfResult.NONE, "there is no domain to ask"));
  }

  /** RFC 7208 4.5. */
  private CompletionStage<Outcome> choose(Answer<String> texts, String domain) {
    if (texts instanceof Answer.Failed) {
      return Stages.done(Outcome.of(SpfResult.TEMPERROR, "DNS does not answer for " + domain));
    }
    List<String> records = texts.orNone().stream().filter(SpfGrammar::isRecord).toList();
    if (records.size() != 1) {
      return Stages.done(
          records.isEmpty()
              ? Outcome.of(SpfResult.NONE, domain + " has no SPF record")
              : Outcome.of(SpfResult.PERMERROR, domain + " has more than one SPF record"));
    }
    try {
      return evaluate(SpfGrammar.parse(records.get(0)), domain, 0);
    } catch (SpfSyntaxException e) {
      String reason = "the SPF record of " + domain + " cannot be read: " + e.getMessage();
      return Stages.done(Outcome.of(SpfResult.PERMERROR, reason));
    }
  }

  /**
   * Takes the directives from {@code first} on. A loop over those that need no DNS; each of the
   * others, which are few, goes on here once it is answered.
   */
  private CompletionStage<Outcome> evaluate(SpfRecord record, String domain, int first) {
    for (int i = first; i < record.directives().size(); i++) {
      Directive directive = record.directives().get(i);
      Mechanism mechanism = directive.mechanism();
      if (mechanism instanceof Mechanism.All
          || (mechanism instanceof Mechanism.Literal literal
              && literal.network().contains(claim.client()))) {
        return Stages.done(matched(directive, domain, record));
      } else if (!(mechanism instanceof Mechanism.Literal) && canMatch(mechanism)) {
        int next = i + 1;
        return ask(mechanism, domain)
            .thenCompose(
                match -> {
                  if (match instanceof Match.Broken broken) {
                    return Stages.done(broken.outcome());
                  }
                  return match.equals(Match.of(true))
                      ? Stages.done(matched(directive, domain, record))
                      : evaluate(record, domain, next);
                });
      }
    }
    return record
        .redirect()
        .map(target -> redirect(target, domain))
        .orElseGet(
            () ->
                Stages.done(
                    Outcome.of(
                        SpfResult.NEUTRAL, "nothing in the SPF record of " + domain + " matches")));
  }

  /** No name in DNS is meant by a local part that is not ASCII (RFC 8616 4). */
  private boolean canMatch(Mechanism mechanism) {
    return claim.localPart().chars().allMatch(c -> c < 0x80)
        || mechanism.domain().filter(name -> name.has('l') || name.has('s')).isEmpty();
  }

  private static Outcome matched(Directive directive, String domain, SpfRecord record) {
    return new Outcome(
        directive.qualifier().result(),
        "'" + directive.text() + "' in the SPF record of " + domain + " matches",
        record.explanation().map(name -> new Outcome.Explanation(name, domain)));
  }

  private CompletionStage<Match> ask(Mechanism mechanism, String domain) {
    return lookups
        .beginTerm()
        .map(tooMany -> Stages.<Match>done(new Match.Broken(tooMany)))
        .orElseGet(
            () ->
                lookups
                    .name(mechanism.domain(), domain)
                    .thenCompose(name -> askOf(mechanism, name)));
  }

  private CompletionStage<Match> askOf(Mechanism mechanism, String name) {
    if (mechanism instanceof Mechanism.Include) {
      return checkHost(name).thenApply(SpfCheck::included);
    } else if (mechanism instanceof Mechanism.Address host) {
      return lookups.isHost(name, host.prefixes());
    } else if (mechanism instanceof Mechanism.MailHost host) {
      return lookups.isMailHost(name, host.prefixes());
    } else if (mechanism instanceof Mechanism.HostName) {
      return lookups.isNamedIn(name);
    }
    return lookups.exists(name);
  }

  /** RFC 7208 5.2. */
  private static Match included(Outcome outcome) {
    return switch (outcome.result()) {
      case PASS -> Match.of(true);
      case FAIL, SOFTFAIL, NEUTRAL -> Match.of(false);
      case TEMPERROR, PERMERROR -> new Match.Broken(outcome);
      case NONE -> Match.broken(SpfResult.PERMERROR, "an included domain: " + outcome.reason());
    };
  }

  /** RFC 7208 6.1. */
  private CompletionStage<Outcome> redirect(MacroString target, String domain) {
    return lookups
        .beginTerm()
        .map(Stages::done)
        .orElseGet(
            () ->
                lookups
                    .name(Optional.of(target), domain)
                    .thenCompose(this::checkHost)
                    .thenApply(
                        outcome ->
                            outcome.result() == SpfResult.NONE
                                ? Outcome.of(SpfResult.PERMERROR, outcome.reason())
                                : outcome));
  }
}
