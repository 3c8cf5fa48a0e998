package dev.staffetta.sievefilter;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.sieve.SieveMessage.Field;
import java.util.Arrays;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides whether a message may get an auto-reply: only one that a person sent directly to the user
 * does (RFC 3834 2, RFC 5230 4.5 and 4.6).
 */
final class AutoReplyPolicy {
  /** Where a mail names whom it is for. */
  private static final Set<String> RECIPIENTS =
      Set.of("to", "cc", "bcc", "resent-to", "resent-cc", "resent-bcc");

  /** Local parts of programs, without what divides their words. */
  private static final Set<String> AUTOMATED_LOCAL_PARTS =
      Set.of("mailerdaemon", "listserv", "majordomo", "noreply", "donotreply", "bounce", "bounces");

  private static final Set<String> BULK =
      Set.of("bulk", "junk", "list", "auto_reply", "auto-reply");

  /** Of what a program wants no answers, in its own words. */
  private static final Set<String> SUPPRESSED = Set.of("all", "oof", "autoreply");

  private AutoReplyPolicy() {}

  /**
   * Whether it is.
   *
   * @param own addresses of the reader
   */
  static boolean isEligible(SieveInputMessage mail, Collection<MailAddress> own) {
    Set<String> names = own.stream().map(AutoReplyPolicy::folded).collect(Collectors.toSet());
    return mail.sender().filter(sender -> isPerson(sender, names)).isPresent()
        && mail.header().stream().noneMatch(AutoReplyPolicy::isOfProgram)
        && mail.header().stream()
            .filter(field -> RECIPIENTS.contains(field.name()))
            .flatMap(field -> AddressListParser.inField(field.value()).stream())
            .anyMatch(address -> names.contains(folded(address)));
  }

  private static boolean isPerson(MailAddress sender, Set<String> own) {
    String localPart = sender.localPart().toLowerCase(Locale.ROOT);
    return !own.contains(folded(sender))
        && !AUTOMATED_LOCAL_PARTS.contains(localPart.replaceAll("[-_.]", ""))
        && !localPart.startsWith("owner-")
        && !localPart.startsWith("bounce-")
        && !localPart.startsWith("bounces+")
        && !localPart.contains("-bounces")
        && !localPart.endsWith("-request")
        && !localPart.endsWith("-owner");
  }

  /** RFC 3834 5: parameters may follow the keyword. */
  static boolean isAutoSubmitted(Field field) {
    return field.name().equals("auto-submitted") && !keyword(field).matches("no\\b.*");
  }

  /** The value in lower case, without comments and quotes. */
  private static String keyword(Field field) {
    return field.value().replaceAll("\\([^()]*+\\)|\"", " ").toLowerCase(Locale.ROOT).strip();
  }

  private static boolean isOfProgram(Field field) {
    String value = keyword(field);
    return switch (field.name()) {
      case "auto-submitted" -> isAutoSubmitted(field);
      case "precedence", "x-precedence" -> BULK.contains(value);
      case "x-auto-response-suppress" ->
          Arrays.stream(value.split("[\\s,;]+", -1)).anyMatch(SUPPRESSED::contains);
      case "x-autoreply", "x-autorespond" -> true;
      case "content-type" -> value.startsWith("multipart/report");
      // RFC 2369, RFC 2919.
      default -> field.name().startsWith("list-");
    };
  }

  /** The same for all ways to write an address, with whatever detail (RFC 5233 1). */
  private static String folded(MailAddress address) {
    int detail = address.localPart().indexOf('+');
    return AccountId.fold(
            detail > 0 ? address.localPart().substring(0, detail) : address.localPart())
        + "@"
        + address.domain();
  }
}
