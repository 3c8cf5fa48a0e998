package dev.staffetta.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * {@code java.util.regex} recurses once for each repetition of a group, unless the quantifier is
 * possessive, so a few thousand characters of input overflow the stack.
 */
class RegexRepetitionTest {
  private static final Pattern STRING_LITERAL = Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"");
  private static final Pattern REPEATED_GROUP =
      Pattern.compile("(?<!\\\\)\\)(?:[*+]|\\{[0-9]++,})(?!\\+)");

  @Test
  void everyGroupThatRepeatsWithoutBoundIsPossessive() throws IOException {
    List<String> literals = new ArrayList<>();
    for (String module : List.of("cluster-config", "protocol-streams", "mailbox-actors", "node")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module, "src", "main", "java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          for (String line : Files.readAllLines(file)) {
            STRING_LITERAL
                .matcher(line)
                .results()
                .forEach(literal -> literals.add(file.getFileName() + ": " + literal.group()));
          }
        }
      }
    }
    assertThat(literals).isNotEmpty().filteredOn(REPEATED_GROUP.asPredicate()).isEmpty();
  }
}
