package dev.staffetta.inbound.correspondents;

import dev.staffetta.config.DomainName;
import dev.staffetta.mime.HeaderAddress;
import dev.staffetta.mime.MessageEnvelope;
import dev.staffetta.model.MailAddress;
import dev.staffetta.spam.MessageOrigin;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of an inbound message that are looked up in its recipients' contacts.
 *
 * @param authors as {@link ContactHash}s: those for whom their domain vouches, for anybody can
 *     write under any other name
 * @param answered marks of the mails that it answers
 * @param forwarders domains that vouch for it, and did not write it
 */
public record ContactLookupKeys(List<Long> authors, List<Long> answered, List<String> forwarders) {
  /** A message that has more of them wants to be known. */
  private static final int MAX_PER_KIND = 5;

  private static final Pattern MESSAGE_ID = Pattern.compile("<[^<>\\s]+>");

  /** RFC 2919 2: the name ends the field. Some lists omit the brackets, or append a comment. */
  private static final Pattern LIST_NAME =
      Pattern.compile("(?:<|^)([^<>\\s]{1,255}+)>?\\s*+(?:\\([^()]*+\\)\\s*+)?$");

  public ContactLookupKeys {
    authors = List.copyOf(authors);
    answered = List.copyOf(answered);
    forwarders = List.copyOf(forwarders);
  }

  /** Of a message with such a header. */
  public static ContactLookupKeys of(MessageEnvelope header, MessageOrigin origin) {
    Set<String> verified = origin.verifiedDomains();
    List<MailAddress> writers =
        header.from().stream()
            .flatMap(author -> address(author).stream())
            .limit(MAX_PER_KIND)
            .toList();
    return new ContactLookupKeys(
        // Of several authors one may be true, and the others not.
        writers.size() == 1
            ? writers.stream()
                .filter(author -> verified.stream().anyMatch(d -> isIn(author.domain(), d)))
                .map(ContactLookupKeys::hash)
                .toList()
            : List.of(),
        messageIdHashes(header.inReplyTo()),
        verified.stream()
            .filter(domain -> isForwarder(domain, writers, origin.list()))
            .sorted()
            .limit(MAX_PER_KIND)
            .toList());
  }

  static Optional<MailAddress> address(HeaderAddress author) {
    return author.mailbox().isEmpty() || author.host().isEmpty()
        ? Optional.empty()
        : Optional.of(
            new MailAddress(
                author.toMailAddress().localPart(),
                DomainName.normalize(author.toMailAddress().domain())));
  }

  /** A list that writes itself is a list all the same. */
  private static boolean isForwarder(
      String domain, List<MailAddress> writers, Optional<String> list) {
    return list.map(LIST_NAME::matcher)
            .filter(Matcher::find)
            .filter(name -> isIn(DomainName.normalize(name.group(1)), domain))
            .isPresent()
        || writers.stream()
            .noneMatch(author -> isIn(author.domain(), domain) || isIn(domain, author.domain()));
  }

  private static boolean isIn(String domain, String parent) {
    return domain.equals(parent) || domain.endsWith("." + parent);
  }

  static long hash(MailAddress address) {
    return ContactHash.of(address.localPart() + "@" + DomainName.normalize(address.domain()));
  }

  /** Those that a field names. */
  static List<Long> messageIdHashes(Optional<String> messageIds) {
    return messageIds.stream()
        .flatMap(text -> MESSAGE_ID.matcher(text).results())
        .map(MatchResult::group)
        .limit(MAX_PER_KIND)
        .map(ContactHash::of)
        .toList();
  }

  /** Only who passed it on. */
  public ContactLookupKeys onlyForwarders() {
    return new ContactLookupKeys(List.of(), List.of(), forwarders);
  }

  /** All but who passed it on. */
  public ContactLookupKeys withoutForwarders() {
    return new ContactLookupKeys(authors, answered, List.of());
  }

  /** Whether nobody can know anything of it. */
  public boolean isEmpty() {
    return authors.isEmpty() && answered.isEmpty() && forwarders.isEmpty();
  }
}
