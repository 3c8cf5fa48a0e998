package dev.staffetta.jmap;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.google.common.base.Utf8;
import java.io.ByteArrayOutputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonChunksTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 292, 293, 2048, 30_000})
  void theChunksAreSmallWholeCharactersAndJoinToTheSameText(int repeats) {
    String text = "a€😀\"\n\u0001".repeat(repeats);
    ArrayNode json = JmapJson.array().add(text).add(1.5).addNull().add("\u0001".repeat(repeats));
    json.addObject().put("a", text).put("b", Long.MAX_VALUE).putArray("c").add(true).add(text);
    for (int i = 0; i < repeats; i++) {
      json.addObject().put("é", i);
    }
    ByteArrayOutputStream joined = new ByteArrayOutputStream();
    new JsonChunks(json)
        .forEachRemaining(
            chunk -> {
              assertThat(chunk.size()).isBetween(1, 64 << 10);
              assertThat(Utf8.isWellFormed(chunk.toArray())).isTrue();
              joined.writeBytes(chunk.toArray());
            });
    assertThat(joined.toByteArray()).isEqualTo(JmapJson.write(json));
  }
}
