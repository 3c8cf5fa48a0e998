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
  private static final String SENDER = "s";
  private static final String RECIPIENT = "r";
  private static final String MESSAGE = "m";
  private static final String DOMAIN = "d";
  private static final String NULL_SENDER = "<>";

  private final MailTrace.Query query;
  private final List<String> required = new ArrayList<>();
  private final Set<String> domains;

  TraceTerms(MailTrace.Query query) {
    this.query = query;
    this.domains = Set.copyOf(query.domains());
    if (!query.sender().isEmpty()) {
      required.add(SENDER + addressOrDomain(query.sender()));
    }
    if (!query.recipient().isEmpty()) {
      required.add(RECIPIENT + addressOrDomain(query.recipient()));
    }
    if (!query.message().isEmpty()) {
      required.add(MESSAGE + bare(query.message()));
    }
  }

  /** All terms that find an event. */
  static List<String> of(DeliveryEvent event) {
    List<String> terms = new ArrayList<>();
    if (event.sender().isEmpty()) {
      terms.add(SENDER + NULL_SENDER);
    }
    addAddress(terms, SENDER, event.sender());
    addAddress(terms, SENDER, event.submitter());
    addAddress(terms, RECIPIENT, event.recipient());
    addAddress(terms, RECIPIENT, event.account());
    terms.add(MESSAGE + bare(event.messageId()));
    terms.add(MESSAGE + event.id());
    for (String address : List.of(event.submitter(), event.recipient(), event.account())) {
      terms.add(DOMAIN + DeliveryEvent.domainOf(address));
    }
    return terms;
  }

  /** Whether events with these terms among them can match. */
  boolean mayMatch(Predicate<String> hasTerm) {
    return required.stream().allMatch(hasTerm)
        && (domains.isEmpty()
            || domains.stream().anyMatch(domain -> hasTerm.test(DOMAIN + domain)));
  }

  /** The entry as the reader may see it, if it matches. What is hidden does not match. */
  Optional<MailTrace.Entry> select(MailTrace.Entry entry) {
    if (entry.timeMicros() < query.sinceMicros() || entry.timeMicros() >= query.untilMicros()) {
      return Optional.empty();
    }
    return (domains.isEmpty()
            ? Optional.of(entry.event())
            : entry.event().visibleTo(domains::contains))
        .filter(event -> required.isEmpty() || of(event).containsAll(required))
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

  /** In lower case, without angle brackets. */
  private static String bare(String text) {
    String name = text.strip().toLowerCase(Locale.ROOT);
    int end = name.lastIndexOf('>');
    return name.startsWith("<") && end > 0 ? name.substring(1, end) : name;
  }
}
