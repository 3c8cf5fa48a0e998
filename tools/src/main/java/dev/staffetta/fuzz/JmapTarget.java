package dev.staffetta.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.jmap.JmapRequestException;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.util.ByteString;

/**
 * A JMAP request or, if the input starts with a slash, the blob id of a download URL. Pekko HTTP
 * parses the rest of a URL.
 */
final class JmapTarget implements FuzzTarget {
  @Override
  public void run(ByteString input) {
    Account account = Account.withSamples();
    String text = Inputs.octets(input);
    if (text.startsWith("/")) {
      account.download(account.withIds(text.substring(1).strip()));
      return;
    }
    try {
      for (JsonNode response : account.jmap(input)) {
        if (!response.get(0).asText().equals("Core/echo")) {
          checkErrors(response.get(0).asText(), response.get(1));
        }
      }
    } catch (JmapRequestException refused) {
      assertThat(refused.getMessage()).isNotBlank();
    }
  }

  private static void checkErrors(String method, JsonNode arguments) {
    List<JsonNode> errors = new ArrayList<>();
    if (method.equals("error")) {
      errors.add(arguments);
    }
    for (String list : List.of("notCreated", "notUpdated", "notDestroyed")) {
      arguments.path(list).forEach(errors::add);
    }
    assertThat(errors).noneMatch(error -> error.path("type").asText().equals("serverFail"));
  }
}
