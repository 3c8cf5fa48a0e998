package dev.staffetta.sieve;

import dev.staffetta.mime.Address;
import dev.staffetta.mime.AddressParser;
import dev.staffetta.ports.MailAddress;
import dev.staffetta.ports.SpecialUse;
import dev.staffetta.sieve.Action.FileInto;
import dev.staffetta.sieve.Action.Keep;
import dev.staffetta.sieve.Action.Redirect;
import dev.staffetta.sieve.Action.Reject;
import dev.staffetta.smtp.grammar.PathGrammar;
import java.util.List;
import java.util.Optional;

/** Compiles the action commands (RFC 5228 4), and the commands that prepare actions. */
final class Actions {
  private Actions() {}

  /** The meaning of a command; empty: there is none of that name. */
  static Optional<Instruction> of(String name, Arguments arguments) throws SyntaxFault {
    return switch (name) {
      case "keep" -> Optional.of(keep(arguments));
      case "discard" -> Optional.of(run -> run.decisions().discard());
      case "fileinto" -> Optional.of(fileInto(arguments));
      case "redirect" -> Optional.of(redirect(arguments));
      case "reject" -> Optional.of(reject(arguments, Extension.REJECT));
      case "ereject" -> Optional.of(reject(arguments, Extension.EREJECT));
      case "vacation" -> Optional.of(VacationCommand.of(arguments));
      case "set" -> Optional.of(VariableCommands.set(arguments));
      case "setflag" -> Optional.of(FlagCommands.set(arguments));
      case "addflag" -> Optional.of(FlagCommands.add(arguments));
      case "removeflag" -> Optional.of(FlagCommands.remove(arguments));
      default -> Optional.empty();
    };
  }

  private static Instruction keep(Arguments arguments) throws SyntaxFault {
    Optional<List<Text>> flags = FlagCommands.ofAction(arguments);
    return run -> run.decisions().keep(new Keep(FlagWords.ofMail(flags, run)));
  }

  private static Instruction fileInto(Arguments arguments) throws SyntaxFault {
    arguments.need(Extension.FILEINTO, "fileinto");
    boolean isCopy = arguments.flag(":copy", Extension.COPY);
    boolean create = arguments.flag(":create", Extension.MAILBOX);
    arguments.need(":specialuse", Extension.SPECIAL_USE);
    Optional<Text> use = arguments.text(":specialuse");
    Optional<List<Text>> flags = FlagCommands.ofAction(arguments);
    Text mailbox = arguments.nextText("the name of a mailbox");
    if (mailbox.constant().filter(String::isBlank).isPresent()) {
      throw arguments.fault("names no mailbox");
    }
    return run -> {
      Optional<SpecialUse> wanted =
          use.isPresent() ? SurroundingsTests.use(use.get().in(run)) : Optional.empty();
      String written = Octets.text(mailbox.in(run));
      // A variable may be empty, and the mail must lie somewhere.
      String name = written.isBlank() ? "INBOX" : written;
      run.decisions()
          .fileInto(new FileInto(name, wanted, create, FlagWords.ofMail(flags, run)), isCopy);
    };
  }

  private static Instruction redirect(Arguments arguments) throws SyntaxFault {
    boolean isCopy = arguments.flag(":copy", Extension.COPY);
    Text address = arguments.nextText("an address");
    if (address.constant().filter(a -> address(a).isEmpty()).isPresent()) {
      throw arguments.fault("names no address, as \"alice@example.com\"");
    }
    return run -> {
      String written = address.in(run);
      MailAddress to =
          address(written)
              .orElseThrow(
                  () ->
                      new RunFault("'" + Octets.text(written) + "' is no address to redirect to"));
      run.decisions().redirect(new Redirect(to), isCopy);
    };
  }

  /** An address, or a name and an address in angles (RFC 5228 2.4.2.3), and nothing like it. */
  static Optional<MailAddress> address(String written) {
    List<Address> addresses = AddressParser.parse(written, 2);
    boolean hasAngles = written.strip().endsWith(">");
    if (addresses.size() != 1
        || addresses.get(0).route().isPresent()
        || (!hasAngles && (addresses.get(0).name().isPresent() || written.contains("<")))) {
      return Optional.empty();
    }
    Address address = addresses.get(0);
    String mailbox = Octets.text(address.mailbox().orElse(""));
    String host = Octets.text(address.host().orElse(""));
    return PathGrammar.address(
        PathGrammar.isDotString(mailbox)
            ? mailbox + "@" + host
            : "\"" + mailbox.replace("\\", "\\\\").replace("\"", "\\\"") + "\"@" + host);
  }

  private static Instruction reject(Arguments arguments, Extension extension) throws SyntaxFault {
    arguments.need(extension, extension.capability());
    Text reason = arguments.nextText("a reason");
    return run -> run.decisions().reject(new Reject(Octets.text(reason.in(run))));
  }
}
