package dev.staffetta.sieve;

import dev.staffetta.ports.FlagSet;
import java.util.List;
import java.util.Optional;

/** A compiled Sieve script (RFC 5228). Immutable and thread-safe. */
public final class Script {
  /** What {@code require} knows, by the names that are advertised. */
  public static final List<String> EXTENSIONS = Extension.capabilities();

  private final List<Command> commands;
  private final Block block;
  private final List<String> warnings;

  private Script(List<Command> commands, Block block, List<String> warnings) {
    this.commands = commands;
    this.block = block;
    this.warnings = List.copyOf(warnings);
  }

  /**
   * Reads a script and checks all that can be known before a mail comes.
   *
   * @param text lines may end with CRLF or LF; a byte order mark before it is passed over
   * @throws ScriptError with the first fault
   */
  public static Script read(String text) throws ScriptError {
    String unmarked = text.startsWith("\ufeff") ? text.substring(1) : text;
    String octets = Octets.of(unmarked.replace("\r\n", "\n").replace("\n", "\r\n"));
    try {
      return read(octets, new Dialect());
    } catch (SyntaxFault e) {
      throw inPlace(e, octets);
    }
  }

  private static ScriptError inPlace(SyntaxFault fault, String octets) {
    String before = octets.substring(0, fault.at());
    int line = (int) before.chars().filter(c -> c == '\n').count() + 1;
    int column = Octets.text(before.substring(before.lastIndexOf('\n') + 1)).length() + 1;
    return new ScriptError(line, column, fault.getMessage());
  }

  private static Script read(String octets, Dialect dialect) throws SyntaxFault {
    if (octets.length() > SieveLimits.SCRIPT) {
      throw new SyntaxFault(
          SieveLimits.SCRIPT, "the script is longer than " + SieveLimits.SCRIPT + " octets");
    }
    int nul = octets.indexOf('\0');
    if (nul >= 0) {
      throw new SyntaxFault(nul, "the script has a NUL in it");
    }
    List<Command> commands = ScriptParser.parse(octets);
    int first = 0;
    while (first < commands.size() && commands.get(first).name().equals("require")) {
      dialect.require(commands.get(first++));
    }
    Block block = Block.of(commands.subList(first, commands.size()), dialect);
    return new Script(
        commands,
        block,
        dialect.warnings().stream().map(odd -> inPlace(odd, octets).inPlace()).toList());
  }

  /** What its writer hardly wants, each a line with its place (RFC 5804 1.3, WARNINGS). */
  public List<String> warnings() {
    return warnings;
  }

  /** Whether {@link #run} asks for the mail's body. */
  public boolean needsBody() {
    return names("body");
  }

  /** Whether {@link #run} asks which mailboxes there are. */
  public boolean needsMailboxes() {
    return names("mailboxexists") || names("specialuse_exists");
  }

  /** Whether it may send mail in the account's name. */
  public boolean sendsMail() {
    return names("redirect") || names("vacation");
  }

  private boolean names(String command) {
    return commands.stream().anyMatch(c -> c.names(command));
  }

  /** What is to be done with a mail. Whatever the mail, this ends soon and throws nothing. */
  public Outcome run(SieveMail mail) {
    Run run = new Run(mail);
    try {
      block.run(run);
      return new Outcome(
          run.decisions().all(FlagWords.ofMail(Optional.empty(), run)), Optional.empty());
    } catch (RunFault e) {
      return new Outcome(List.of(new Action.Keep(FlagSet.NONE)), Optional.of(e.getMessage()));
    }
  }
}
