package dev.staffetta.incoming.contacts;

import dev.staffetta.config.DomainName;
import dev.staffetta.junk.Origin;
import dev.staffetta.mime.Address;
import dev.staffetta.mime.MessageEnvelope;
import dev.staffetta.ports.MailAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of an inbound message that are looked up in its recipients' contacts.
 *
 * @param authors as {@link Mark}s: those for whom their domain vouches, for anybody can write under
 *     any other name
 * @param answered marks of the mails that it answers
 * @param forwarders domains that vouch for it, and did not write it
 */
public record Correspondence(List<Long> authors, List<Long> answered, List<String> forwarders) {
  /** A message that has more of them wants to be known. */
  private static final int MOST = 5;

  private static final Pattern MESSAGE_ID = Pattern.compile("<[^<>\\s]+>");

  /** RFC 2919 2: the name ends the field. */
  private static final Pattern LIST_NAME = Pattern.compile("<([^<>\\s]{1,255})>\\s*$");

  public Correspondence {
    authors = List.copyOf(authors);
    answered = List.copyOf(answered);
    forwarders = List.copyOf(forwarders);
  }

  /** Of a message with such a header. */
  public static Correspondence of(MessageEnvelope header, Origin origin) {
    Set<String> verified = origin.verifiedDomains();
    List<MailAddress> writers =
        header.from().stream().flatMap(author -> address(author).stream()).limit(MOST).toList();
    return new Correspondence(
        // Of several authors one may be true, and the others not.
        writers.size() == 1
            ? writers.stream()
                .filter(author -> verified.stream().anyMatch(d -> isIn(author.domain(), d)))
                .map(Correspondence::mark)
                .toList()
            : List.of(),
        mails(header.inReplyTo()),
        verified.stream()
            .filter(domain -> isForwarder(domain, writers, origin.list()))
            .sorted()
            .limit(MOST)
            .toList());
  }

  static Optional<MailAddress> address(Address author) {
    return author.mailbox().isEmpty() || author.host().isEmpty()
        ? Optional.empty()
        : Optional.of(new MailAddress(author.mailbox().get(), DomainName.of(author.host().get())));
  }

  /** A list that writes itself is a list all the same. */
  private static boolean isForwarder(
      String domain, List<MailAddress> writers, Optional<String> list) {
    return list.map(LIST_NAME::matcher)
            .filter(Matcher::find)
            .filter(name -> isIn(DomainName.of(name.group(1)), domain))
            .isPresent()
        || writers.stream()
            .noneMatch(author -> isIn(author.domain(), domain) || isIn(domain, author.domain()));
  }

  private static boolean isIn(String domain, String parent) {
    return domain.equals(parent) || domain.endsWith("." + parent);
  }

  static long mark(MailAddress address) {
    return Mark.of(address.localPart() + "@" + DomainName.of(address.domain()));
  }

  /** Those that a field names. */
  static List<Long> mails(Optional<String> messageIds) {
    return messageIds.stream()
        .flatMap(text -> MESSAGE_ID.matcher(text).results())
        .map(MatchResult::group)
        .limit(MOST)
        .map(Mark::of)
        .toList();
  }

  /** Only who passed it on. */
  public Correspondence onlyForwarders() {
    return new Correspondence(List.of(), List.of(), forwarders);
  }

  /** All but who passed it on. */
  public Correspondence withoutForwarders() {
    return new Correspondence(authors, answered, List.of());
  }

  /** Whether nobody can know anything of it. */
  public boolean isEmpty() {
    return authors.isEmpty() && answered.isEmpty() && forwarders.isEmpty();
  }
}
