package dev.staffetta.sieve;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the commands of a script that send mail or file it in another account, whatever their
 * conditions.
 *
 * @param sharedPrefix what the names of other users' folders begin with
 */
public record OutboundActions(String sharedPrefix) {

  /** Returns texts such as "redirect a@example.net"; variables are not expanded. */
  public List<String> of(String script) {
    try {
      return find(SieveParser.parse(OctetStrings.of(script).replaceAll("\r?\n", "\r\n")))
          .distinct()
          .toList();
    } catch (SieveSyntaxException e) {
      return List.of("cannot be parsed");
    }
  }

  private Stream<String> find(List<SieveCommand> commands) {
    return commands.stream().flatMap(command -> Stream.concat(find(command), fileCopy(command)));
  }

  private Stream<String> find(SieveCommand command) {
    return switch (command.name()) {
      case "redirect", "notify" -> Stream.of(command.name() + " " + target(command));
      case "vacation" -> Stream.of(command.name());
      case "fileinto" -> filing(command.name(), target(command));
      default -> find(command.block().orElse(List.of()));
    };
  }

  /** The folder follows the tag (RFC 8580 3). */
  private Stream<String> fileCopy(SieveCommand command) {
    List<SieveCommand.Argument> arguments = command.arguments();
    return IntStream.range(1, arguments.size())
        .filter(
            i -> arguments.get(i - 1) instanceof SieveCommand.Tag tag && tag.name().equals(":fcc"))
        .mapToObj(i -> text(arguments.get(i)))
        .flatMap(folder -> filing(command.name() + " :fcc", folder));
  }

  /** A variable or an encoded character (RFC 5228 2.4.2.4) could complete the prefix. */
  private Stream<String> filing(String action, String folder) {
    int variable = folder.indexOf("${");
    boolean mayBeShared =
        folder.startsWith(sharedPrefix)
            || (variable >= 0 && sharedPrefix.startsWith(folder.substring(0, variable)));
    return mayBeShared ? Stream.of(action + " " + folder) : Stream.empty();
  }

  /** The last argument (RFC 5228 4.1 and 4.2, RFC 5435 3.1). */
  private static String target(SieveCommand command) {
    List<SieveCommand.Argument> arguments = command.arguments();
    return arguments.isEmpty() ? "" : text(arguments.get(arguments.size() - 1));
  }

  private static String text(SieveCommand.Argument argument) {
    return argument instanceof SieveCommand.StringList list
        ? OctetStrings.text(String.join(", ", list.texts()))
        : "";
  }
}
