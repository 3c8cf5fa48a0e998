package dev.staffetta.sieve;

import com.google.common.hash.Hashing;
import dev.staffetta.mime.AddressParser;
import dev.staffetta.mime.EncodedWords;
import dev.staffetta.ports.MailAddress;
import dev.staffetta.sieve.Action.Vacation;
import dev.staffetta.sieve.Action.Vacation.Author;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The vacation command, which sends auto-replies (RFC 5230, RFC 6131). */
final class VacationCommand {
  private static final Duration USUAL_INTERVAL = Duration.ofDays(7);

  /** RFC 5230 4.1: what is beyond these limits counts as the limit. */
  private static final long MOST_DAYS = 365;

  private VacationCommand() {}

  static Instruction of(Arguments arguments) throws SyntaxFault {
    arguments.need(Extension.VACATION, "vacation");
    Duration interval = interval(arguments);
    Optional<Text> subject = arguments.text(":subject");
    Optional<Text> from = arguments.text(":from");
    List<Text> addresses = arguments.texts(":addresses");
    boolean isMime = arguments.flag(":mime");
    Optional<Text> handle = arguments.text(":handle");
    Text reason = arguments.nextText("what it answers");
    if (from.flatMap(Text::constant).filter(a -> Actions.address(a).isEmpty()).isPresent()) {
      throw arguments.fault("has no address behind ':from'");
    }
    return run -> {
      Optional<String> itsSubject = text(subject, run);
      Optional<Author> itsFrom =
          from.isPresent() ? Optional.of(author(from.get(), run)) : Optional.empty();
      String itsReason = Octets.text(reason.in(run));
      // RFC 5230 4.3: without a handle, answers that say the same are the same.
      String named =
          handle.isPresent()
              ? "handle " + handle.get().in(run)
              : String.join(
                  "\0", "text", itsSubject.toString(), itsFrom.toString(), isMime + itsReason);
      run.decisions()
          .vacation(
              new Vacation(
                  Hashing.sha256().hashString(named, StandardCharsets.UTF_8).toString(),
                  interval,
                  itsSubject,
                  itsFrom,
                  Text.in(run, addresses).stream().map(Octets::text).toList(),
                  isMime,
                  itsReason));
    };
  }

  private static Optional<String> text(Optional<Text> text, Run run) throws RunFault {
    return text.isPresent()
        ? Optional.of(Octets.text(text.get().in(run)).replaceAll("\\p{Cntrl}+", " "))
        : Optional.empty();
  }

  private static Author author(Text written, Run run) throws RunFault {
    String text = written.in(run);
    MailAddress address =
        Actions.address(text)
            .orElseThrow(
                () -> new RunFault("'" + Octets.text(text) + "' is no address to answer from"));
    String name = AddressParser.parse(text, 1).get(0).name().orElse("");
    return new Author(EncodedWords.decode(name).replaceAll("\\p{Cntrl}+", " "), address);
  }

  private static Duration interval(Arguments arguments) throws SyntaxFault {
    arguments.need(":seconds", Extension.VACATION_SECONDS);
    Optional<Long> days = arguments.number(":days");
    Optional<Long> seconds = arguments.number(":seconds");
    if (days.isPresent() && seconds.isPresent()) {
      throw arguments.fault("takes ':days' or ':seconds'");
    }
    Duration most = Duration.ofDays(MOST_DAYS);
    if (seconds.isPresent()) {
      Duration wanted = Duration.ofSeconds(seconds.get());
      return wanted.compareTo(most) > 0 ? most : wanted;
    }
    return days.map(d -> Duration.ofDays(Math.max(1, Math.min(MOST_DAYS, d))))
        .orElse(USUAL_INTERVAL);
  }
}
