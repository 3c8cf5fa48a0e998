package dev.staffetta.trace;

import dev.staffetta.config.DomainName;
import dev.staffetta.model.DeliveryEvent;
import dev.staffetta.ports.MailTrace;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The search terms of events and of queries. An event matches if it has all terms of a query. */
final class TraceTerms {
  private static final String SENDER_PREFIX = "s";
  private static final String RECIPIENT_PREFIX = "r";
  private static final String MESSAGE_PREFIX = "m";
  private static final String DOMAIN_PREFIX = "d";
  private static final String NULL_SENDER = "<>";

  private final MailTrace.Query query;
  private final List<String> requiredTerms = new ArrayList<>();
  private final Set<String> domains;

  TraceTerms(MailTrace.Query query) {
    this.query = query;
    this.domains = Set.copyOf(query.domains());
    if (!query.sender().isEmpty()) {
      requiredTerms.add(SENDER_PREFIX + addressOrDomain(query.sender()));
    }
    if (!query.recipient().isEmpty()) {
      requiredTerms.add(RECIPIENT_PREFIX + addressOrDomain(query.recipient()));
    }
    if (!query.message().isEmpty()) {
      requiredTerms.add(MESSAGE_PREFIX + bare(query.message()));
    }
  }

  /** All search terms of an event. */
  static List<String> of(DeliveryEvent event) {
    List<String> terms = new ArrayList<>();
    if (event.sender().isEmpty()) {
      terms.add(SENDER_PREFIX + NULL_SENDER);
    }
    addAddress(terms, SENDER_PREFIX, event.sender());
    addAddress(terms, SENDER_PREFIX, event.submitter());
    addAddress(terms, RECIPIENT_PREFIX, event.recipient());
    addAddress(terms, RECIPIENT_PREFIX, event.account());
    terms.add(MESSAGE_PREFIX + bare(event.messageId()));
    terms.add(MESSAGE_PREFIX + event.id());
    for (String address : List.of(event.submitter(), event.recipient(), event.account())) {
      terms.add(DOMAIN_PREFIX + DeliveryEvent.domainOf(address));
    }
    return terms;
  }

  /** Whether a set of events with these terms can contain a match. */
  boolean mayMatch(Predicate<String> hasTerm) {
    return requiredTerms.stream().allMatch(hasTerm)
        && (domains.isEmpty()
            || domains.stream().anyMatch(domain -> hasTerm.test(DOMAIN_PREFIX + domain)));
  }

  /** The entry as the searching user may see it, if it matches. Hidden fields never match. */
  Optional<MailTrace.Entry> select(MailTrace.Entry entry) {
    if (entry.timeMicros() < query.sinceMicros() || entry.timeMicros() >= query.untilMicros()) {
      return Optional.empty();
    }
    return (domains.isEmpty()
            ? Optional.of(entry.event())
            : entry.event().visibleTo(domains::contains))
        .filter(event -> requiredTerms.isEmpty() || of(event).containsAll(requiredTerms))
        .map(event -> new MailTrace.Entry(entry.timeMicros(), entry.node(), event));
  }

  private static void addAddress(List<String> terms, String kind, String address) {
    int at = address.lastIndexOf('@');
    if (at >= 0) {
      String lower = address.toLowerCase(Locale.ROOT);
      String domain = DeliveryEvent.domainOf(address);
      terms.add(kind + lower);
      terms.add(kind + domain);
      int plus = lower.indexOf('+');
      if (plus > 0 && plus < at) {
        terms.add(kind + lower.substring(0, plus) + "@" + domain);
      }
    }
  }

  private static String addressOrDomain(String text) {
    if (text.strip().equals(NULL_SENDER)) {
      return NULL_SENDER;
    }
    String name = bare(text);
    int at = name.lastIndexOf('@');
    return (at > 0 ? name.substring(0, at + 1) : "") + DomainName.normalize(name.substring(at + 1));
  }

  /** Converts to lower case and strips angle brackets. */
  private static String bare(String text) {
    String name = text.strip().toLowerCase(Locale.ROOT);
    int end = name.lastIndexOf('>');
    return name.startsWith("<") && end > 0 ? name.substring(1, end) : name;
  }
}
