package dev.staffetta.backup.storage;

import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/**
 * How to reach S3. Empty options come from the usual {@code AWS_*} environment variables. Instance
 * metadata is never queried.
 *
 * @param endpoint of another vendor's store, whose buckets are addressed by path unless {@code
 *     usesVirtualHosts}
 * @param credentialsFile has the lines {@code aws_access_key_id = …} and {@code
 *     aws_secret_access_key = …}; {@code AWS_PROFILE} chooses among several profiles
 */
public record S3Options(
    Optional<String> endpoint,
    Optional<String> region,
    boolean usesVirtualHosts,
    Optional<Path> credentialsFile,
    Map<String, String> environment) {
  private static final String ACCESS_KEY = "AWS_ACCESS_KEY_ID";
  private static final String SECRET_KEY = "AWS_SECRET_ACCESS_KEY";

  Optional<URI> endpointUri() {
    return endpoint
        .or(() -> variable("AWS_ENDPOINT_URL_S3"))
        .or(() -> variable("AWS_ENDPOINT_URL"))
        .map(S3Options::parseEndpoint);
  }

  String regionName() {
    return region
        .or(() -> variable("AWS_REGION"))
        .or(() -> variable("AWS_DEFAULT_REGION"))
        .orElse("us-east-1");
  }

  AwsCredentials credentials() {
    Map<String, String> values =
        credentialsFile
            .map(file -> S3CredentialsFile.read(file, variable("AWS_PROFILE")))
            .orElse(environment);
    String access = values.getOrDefault(ACCESS_KEY, "");
    String secret = values.getOrDefault(SECRET_KEY, "");
    if (access.isBlank() || secret.isBlank()) {
      throw new BackupException(
          credentialsFile
              .map(file -> file + " lacks aws_access_key_id or aws_secret_access_key")
              .orElse(
                  "no S3 credentials: set %s and %s, or name a credentials file"
                      .formatted(ACCESS_KEY, SECRET_KEY)));
    }
    String token = values.getOrDefault("AWS_SESSION_TOKEN", "");
    return token.isBlank()
        ? AwsBasicCredentials.create(access, secret)
        : AwsSessionCredentials.create(access, secret, token);
  }

  /** Leaves out the environment, which holds secrets. */
  @Override
  public String toString() {
    return "S3Options[" + region.orElse("") + "]";
  }

  private Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
  }

  private static URI parseEndpoint(String text) {
    if (!text.matches("https?://[\\w.:\\[\\]-]+(/[\\w./-]*)?")) {
      throw new BackupException("the S3 endpoint must be a URL such as https://s3.example.com");
    }
    return URI.create(text);
  }
}
