package dev.staffetta.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.io.Resources;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The calls of {@code isolation/jmap-probes.txt}, and nonexistent ids for comparison. */
final class JmapProbes {
  /** Ids with this in them are unique in the cluster; the others are counted per account. */
  private static final Pattern UNIQUE = Pattern.compile("^[A-Z][0-9a-f]{16,}");

  private JmapProbes() {}

  static void assertSameAsForDecoys(
      JmapUser user, String probe, List<String> ids, List<JsonNode> answers) throws Exception {
    List<String> calls = new ArrayList<>();
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < ids.size(); i++) {
      Optional<String> decoy = decoy(ids.get(i));
      if (decoy.isPresent()) {
        calls.add(probe.replace("$ID", decoy.get()));
        expected.add(withoutStates(answers.get(i)).replace(ids.get(i), decoy.get()));
      }
    }
    assertThat(user.callAll(calls).stream().map(JmapProbes::withoutStates))
        .as(probe)
        .containsExactlyElementsOf(expected);
  }

  static List<String> all() throws IOException {
    return Resources.readLines(
            Resources.getResource("isolation/jmap-probes.txt"), StandardCharsets.UTF_8)
        .stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .toList();
  }

  static String method(String probe) {
    return probe.substring(0, probe.indexOf(' '));
  }

  /** A nonexistent id of the same form; empty if the id may also exist in Bob's account. */
  static Optional<String> decoy(String id) {
    Matcher unique = UNIQUE.matcher(id);
    return unique.find()
        ? Optional.of(id.substring(0, unique.end() - 8) + "0badc0de" + id.substring(unique.end()))
        : Optional.empty();
  }

  /** Removes state strings, which change with Bob's own writes. */
  private static String withoutStates(JsonNode answer) {
    return answer.toString().replaceAll("\"\\w*[sS]tate\":\"[^\"]*\"", "");
  }
}
