package dev.staffetta.sieve;

import dev.staffetta.config.Unicode;
import dev.staffetta.ports.SpecialUse;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Tests of the server environment and of the user's mailboxes. */
final class SurroundingsTests {
  private static final String VERSION =
      Objects.requireNonNullElse(
          SurroundingsTests.class.getPackage().getImplementationVersion(), "development");

  private SurroundingsTests() {}

  /** RFC 5183 4. An item that is not known matches nothing. */
  static Condition environment(Arguments arguments) throws SyntaxFault {
    arguments.need(Extension.ENVIRONMENT, "environment");
    Matching matching = Matching.of(arguments);
    Text name = arguments.nextText("the name of an item");
    List<Text> keys = matching.keys(arguments);
    return run -> {
      String item = Unicode.toLowerCase(Octets.text(name.in(run)));
      Optional<String> value =
          switch (item) {
            case "name" -> Optional.of("Staffetta");
            // RFC 5183 4.1: at final delivery, while the mail is being taken.
            case "location" -> Optional.of("MDA");
            case "phase" -> Optional.of("during");
            case "version" -> Optional.of(VERSION);
            default -> run.mail().environment(item);
          };
      return value.isPresent()
          && matching.any(List.of(Octets.of(value.get())), Text.in(run, keys), run);
    };
  }

  /** RFC 5490 3.1: all of them must be there. */
  static Condition mailboxExists(Arguments arguments) throws SyntaxFault {
    arguments.need(Extension.MAILBOX, "mailboxexists");
    List<Text> names = arguments.nextTexts("the names of mailboxes");
    return run -> Text.in(run, names).stream().map(Octets::text).allMatch(run.mail()::hasMailbox);
  }

  /** RFC 8579 3: for each use there must be one, or the one named must be for all. */
  static Condition specialUseExists(Arguments arguments) throws SyntaxFault {
    arguments.need(Extension.SPECIAL_USE, "specialuse_exists");
    Optional<Text> mailbox =
        arguments.size() > 1 ? Optional.of(arguments.nextText("a mailbox")) : Optional.empty();
    List<Text> uses = arguments.nextTexts("special uses, as \"\\\\Junk\"");
    return run -> {
      Optional<String> name =
          mailbox.isPresent() ? Optional.of(Octets.text(mailbox.get().in(run))) : Optional.empty();
      for (String attribute : Text.in(run, uses)) {
        Optional<SpecialUse> use = use(attribute);
        if (use.isEmpty() || !run.mail().hasMailbox(name, use.get())) {
          return false;
        }
      }
      return true;
    };
  }

  /** The use with that attribute, in any case; empty: mailboxes here are for no such thing. */
  static Optional<SpecialUse> use(String attribute) {
    return Arrays.stream(SpecialUse.values())
        .filter(use -> use.attribute().equalsIgnoreCase(attribute))
        .findFirst();
  }
}
