package dev.staffetta.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.admin.endpoint.AdminJson;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;

class JsonLogEncoderTest {
  @Test
  void anEventIsOneLineOfJsonWhateverItsText() {
    String text = "a\"}\n{\u001b[2J\u202e\u0085";
    LoggingEvent event =
        new LoggingEvent(
            "",
            new LoggerContext().getLogger("some.Logger"),
            Level.WARN,
            "from {}",
            new IllegalStateException("why"),
            new Object[] {text});
    event.addKeyValuePair(new KeyValuePair("from", text));
    event.addKeyValuePair(new KeyValuePair("level", "forged"));

    String line = new String(new JsonLogEncoder("node1").encode(event), StandardCharsets.UTF_8);

    assertThat(line).matches("[ -~]+\n");
    JsonNode json = AdminJson.read(line, JsonNode.class);
    assertThat(json.path("message").asText()).isEqualTo("from " + text);
    assertThat(json.path("from").asText()).isEqualTo(text);
    assertThat(json.path("level").asText()).isEqualTo("WARN");
    assertThat(json.path("exception").asText()).contains("IllegalStateException: why");
  }
}
