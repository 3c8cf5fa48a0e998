package dev.staffetta.admin.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretScrubberTest {
  @ParameterizedTest
  @CsvSource({
    "at https://user:pass@host/path now, at https://<redacted>@host/path now",
    "s3://key:se/c?r@et@bucket/x, s3://<redacted>@bucket/x",
    "\"http://host/check?token=abc\" more, \"http://host/check?<redacted>\" more",
    "http://host/ for a@example.com, http://host/ for a@example.com",
    "login with long-secret-and-more failed, login with <redacted> failed",
    "LONG-Secret.example.net is suspended, <redacted>.example.net is suspended",
    "a port is no secret, a port is no secret"
  })
  void secretsAndTheCredentialsOfUrlsAreRemoved(String text, String expected) {
    SecretScrubber scrubber =
        new SecretScrubber(List.of("long-secret", "long-secret-and-more", "port", ""));

    assertThat(scrubber.scrub(text)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "-Xmx2g, -Xmx2g",
    "-XX:+UseG1GC, -XX:+UseG1GC",
    "-XX:MaxInlineLevel=6, -XX:MaxInlineLevel=6",
    "-Djavax.net.ssl.keyStorePassword=123456, -Djavax.net.ssl.keyStorePassword=<redacted>",
    "-javaagent:/opt/agent.jar=key=abc, -javaagent:<redacted>",
    "-XX:OnError=curl -u a:b, -XX:OnError=<redacted>",
    "the-rest=of a password, <redacted>"
  })
  void otherJvmArgumentsAreReducedToTheirNames(String argument, String expected) {
    assertThat(SecretScrubber.scrubJvmArgument(argument)).isEqualTo(expected);
  }
}
