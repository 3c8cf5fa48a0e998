package dev.staffetta.nemesis.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Lists;
import dev.staffetta.admin.DescribedOperation;
import dev.staffetta.admin.endpoint.AdminJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ModelRoutesTest {
  @Test
  void theModelKnowsEachAdminOperationOnce() throws IOException {
    JsonNode api =
        AdminJson.read(Files.readString(Path.of("../docs/openapi.json")), JsonNode.class);

    assertThat(ModelRoutes.known())
        .as("name a new operation in an Action, or in routes.txt")
        .containsExactlyInAnyOrderElementsOf(
            Lists.transform(DescribedOperation.all(api), DescribedOperation::id));
  }
}
