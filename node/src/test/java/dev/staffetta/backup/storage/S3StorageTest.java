package dev.staffetta.backup.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.Reflection;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import dev.staffetta.backup.format.BackupSecret;
import dev.staffetta.backup.format.Heartbeats;
import dev.staffetta.backup.format.Repository;
import dev.staffetta.backup.proto.StandbyHeartbeat;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.s3.model.S3Exception;

class S3StorageTest {
  private static final String PROFILES =
      """
      [other]
      aws_access_key_id = second
      aws_secret_access_key = two
      aws_session_token = token
      # [commented]
      [default]
      aws_access_key_id = first
      aws_secret_access_key = one
      """;

  @TempDir private Path directory;

  @Test
  void anUploadHasItsChecksumAndOutlastsTheRetriesOfTheSdk() throws IOException {
    List<String> uploads = new CopyOnWriteArrayList<>();
    withService(
        exchange -> {
          uploads.add(
              new String(exchange.getRequestBody().readAllBytes(), UTF_8)
                  + " "
                  + exchange.getRequestHeaders().getFirst("Content-MD5"));
          exchange.sendResponseHeaders(uploads.size() <= 4 ? 503 : 200, -1);
          exchange.close();
        },
        storage -> storage.put("name", "abc".getBytes(UTF_8)));

    assertThat(uploads).hasSize(5).containsOnly("abc kAFQmDzST7DWlj99KOF/cg==");
  }

  @ParameterizedTest
  @CsvSource({
    "InvalidRequest, The request body was too small",
    "IncompleteBody, You did not provide the number of bytes",
    "BadDigest, The Content-MD5 did not match"
  })
  void anUploadThatArrivedIncompleteIsSentAgain(String code, String message) throws IOException {
    AtomicInteger uploads = new AtomicInteger();
    String error = "<Error><Code>%s</Code><Message>%s</Message></Error>".formatted(code, message);
    withService(
        exchange -> {
          boolean isFirst = uploads.incrementAndGet() == 1;
          respond(exchange, isFirst ? 400 : 200, isFirst ? error : "");
        },
        storage -> storage.put("name", "abc".getBytes(UTF_8)));

    assertThat(uploads).hasValue(2);
  }

  @ParameterizedTest
  @CsvSource({"QuotaExceeded, true", "AccessDenied, false"})
  void onlyAFullBucketSuggestsAPrune(String code, boolean isFull) throws IOException {
    withService(
        exchange -> respond(exchange, 403, "<Error><Code>%s</Code></Error>".formatted(code)),
        storage ->
            assertThatThrownBy(() -> storage.put("name", new byte[1]))
                .hasMessageContaining(code)
                .matches(e -> e.getMessage().contains("'staffetta backup prune'") == isFull));
  }

  @Test
  void aCallerThatGivesUpLearnsWhyItsRequestIsRetried() throws IOException {
    AtomicBoolean isThrottling = new AtomicBoolean(true);
    String error = "<Error><Code>SlowDown</Code><Message>Reduce your rate</Message></Error>";
    withService(
        exchange -> {
          boolean isRefused = isThrottling.get() && exchange.getRequestMethod().equals("PUT");
          respond(exchange, isRefused ? 503 : 200, isRefused ? error : "");
        },
        storage -> {
          CompletableFuture<?> put =
              CompletableFuture.runAsync(() -> storage.put("name", new byte[1]));
          Awaitility.await()
              .atMost(Duration.ofMinutes(1))
              .until(() -> storage.pendingError().isPresent());
          storage.delete("another");

          assertThat(storage.timedOut(Duration.ofSeconds(20)))
              .hasMessageEndingWith(
                  "within 20 s; last error: Reduce your rate (SlowDown, HTTP status 503)");

          isThrottling.set(false);
          assertThat(put).succeedsWithin(Duration.ofMinutes(1));
          assertThat(storage.pendingError()).isEmpty();
        });
  }

  @ParameterizedTest
  @CsvSource({"GET", "DELETE"})
  void aRefusalToListOrEraseVersionsIsKept(String refused) throws IOException {
    String listing =
        "<ListVersionsResult>%s%s</ListVersionsResult>"
            .formatted(version("Version", "a", "2", true), version("Version", "a", "1", false));
    String error = "<Error><Code>AccessDenied</Code><Message>WORM</Message></Error>";
    withService(
        exchange -> {
          boolean isRefused = exchange.getRequestMethod().equals(refused);
          respond(exchange, isRefused ? 403 : 200, isRefused ? error : listing);
        },
        storage ->
            assertThat(storage.eraseOldVersions("", name -> true, Long.MAX_VALUE).refusal())
                .contains("WORM (AccessDenied, HTTP status 403)"));
  }

  @Test
  void aListingContinuesWithThePageThatFailed() throws IOException {
    AtomicInteger firstPages = new AtomicInteger();
    AtomicInteger secondPages = new AtomicInteger();
    String page =
        "<ListBucketResult><Contents><Key>%s</Key><Size>1</Size></Contents>%s</ListBucketResult>";
    String more = "<IsTruncated>true</IsTruncated><NextContinuationToken>2</NextContinuationToken>";
    withService(
        exchange -> {
          if (!exchange.getRequestURI().getQuery().contains("continuation-token=2")) {
            firstPages.incrementAndGet();
            respond(exchange, 200, page.formatted("packs/a", more));
          } else if (secondPages.incrementAndGet() <= 4) {
            respond(exchange, 503, "");
          } else {
            respond(exchange, 200, page.formatted("packs/b", ""));
          }
        },
        storage ->
            assertThat(storage.list("packs"))
                .extracting(ObjectStorage.Listed::name)
                .containsExactly("packs/a", "packs/b"));

    assertThat(firstPages).hasValue(1);
  }

  @Test
  void versionsAreErasedOnlyWhereTheListingSaysWhichOneIsCurrent() throws IOException {
    String listing =
        String.join(
            "",
            "<ListVersionsResult>",
            version("Version", "none-current", "1", false),
            version("DeleteMarker", "two-current", "2", true),
            version("Version", "two-current", "1", true),
            version("DeleteMarker", "deleted", "2", true),
            version("Version", "deleted", "1", false),
            version("Version", "replaced", "2", true),
            version("Version", "replaced", "1", false),
            "</ListVersionsResult>");
    List<String> deletions = new CopyOnWriteArrayList<>();
    List<ObjectStorage.OldVersions> results = new CopyOnWriteArrayList<>();
    withService(
        exchange -> {
          boolean isDeletion = exchange.getRequestMethod().equals("DELETE");
          if (isDeletion) {
            deletions.add(exchange.getRequestURI().toString());
          }
          respond(exchange, isDeletion ? 204 : 200, isDeletion ? "" : listing);
        },
        storage -> results.add(storage.eraseOldVersions("", name -> true, Long.MAX_VALUE)));

    assertThat(deletions)
        .containsExactly(
            "/bucket/deleted?versionId=1",
            "/bucket/deleted?versionId=2",
            "/bucket/replaced?versionId=1");
    assertThat(results)
        .containsExactly(new ObjectStorage.OldVersions(20, 0, true, Optional.empty()));
  }

  @Test
  void versionsAreErasedOnePageBehindTheListing() throws IOException {
    String more =
        "<IsTruncated>true</IsTruncated><NextKeyMarker>%s</NextKeyMarker><NextVersionIdMarker>2</NextVersionIdMarker>";
    Iterator<String> pages =
        List.of(
                more.formatted("b")
                    + version("DeleteMarker", "a", "2", true)
                    + version("DeleteMarker", "b", "2", true),
                more.formatted("c")
                    + version("Version", "b", "1", false)
                    + version("Version", "c", "2", true),
                version("Version", "d", "1", true))
            .iterator();
    List<String> requests = new CopyOnWriteArrayList<>();
    withService(
        exchange -> {
          if (exchange.getRequestMethod().equals("DELETE")) {
            requests.add(exchange.getRequestURI().toString());
            respond(exchange, 204, "");
          } else {
            requests.add("list");
            respond(exchange, 200, "<ListVersionsResult>" + pages.next() + "</ListVersionsResult>");
          }
        },
        storage -> storage.eraseOldVersions("", name -> true, Long.MAX_VALUE));

    assertThat(requests)
        .containsExactly(
            "list",
            "list",
            "/bucket/a?versionId=2",
            "list",
            "/bucket/b?versionId=1",
            "/bucket/b?versionId=2");
  }

  @Test
  void aHeartbeatIsWrittenBeforeABoundedPartOfItsOldVersionsIsErased() throws IOException {
    AtomicInteger pages = new AtomicInteger();
    AtomicInteger deletions = new AtomicInteger();
    withService(
        exchange -> {
          if (exchange.getRequestMethod().equals("DELETE")) {
            deletions.incrementAndGet();
            respond(exchange, 204, "");
            return;
          }
          String query = exchange.getRequestURI().getQuery();
          Matcher size = Pattern.compile("max-keys=(\\d+)").matcher(query);
          String key = query.replaceAll(".*prefix=([^&]+).*", "$1");
          int page = pages.incrementAndGet();
          StringBuilder listing = new StringBuilder("<ListVersionsResult>");
          listing.append(
              "<IsTruncated>%s</IsTruncated><NextKeyMarker>%s</NextKeyMarker>"
                  .formatted(page < 2, key));
          IntStream.range(0, size.find() ? Integer.parseInt(size.group(1)) : 1000)
              .forEach(i -> listing.append(version("Version", key, page + "-" + i, page + i == 1)));
          respond(exchange, 200, listing + "</ListVersionsResult>");
        },
        storage -> assertThat(writeHeartbeats(storage)).endsWith("eraseOldVersions"));

    assertThat(pages).hasValue(1);
    assertThat(deletions).hasValueBetween(91, 200);
  }

  @Test
  void aHeartbeatKeepsItsNameIfTheBucketIsNotKnownToKeepVersions() throws IOException {
    withService(
        exchange -> respond(exchange, 501, "<Error><Code>NotImplemented</Code></Error>"),
        storage -> assertThat(writeHeartbeats(storage)).contains("eraseOldVersions"));

    assertThat(ObjectStorage.ofDirectory(directory.resolve("backups")).list("standbys")).hasSize(1);
  }

  /** Writes to a directory until the first cleanup, which goes to the bucket. Returns the calls. */
  private List<String> writeHeartbeats(ObjectStorage bucket) {
    ObjectStorage files = ObjectStorage.ofDirectory(directory.resolve("backups"));
    List<String> calls = new ArrayList<>();
    ObjectStorage both =
        Reflection.newProxy(
            ObjectStorage.class,
            (proxy, method, arguments) -> {
              calls.add(method.getName());
              return method.invoke(
                  method.getName().equals("eraseOldVersions") ? bucket : files, arguments);
            });
    BackupSecret.generateKeyFile(directory.resolve("key"));
    Repository repository =
        Repository.openOrCreate(both, BackupSecret.ofKeyFile(directory.resolve("key")));
    Heartbeats writer = new Heartbeats("b");
    for (int i = 0; i < 90; i++) {
      writer.write(repository, StandbyHeartbeat.newBuilder().setCluster("b").build());
    }
    return calls;
  }

  @Test
  void eachObjectOfABatchIsDeletedOnce() throws IOException {
    List<String> names = IntStream.range(0, 40).mapToObj(i -> "changes/" + i).toList();
    List<String> deleted = new CopyOnWriteArrayList<>();
    withService(
        exchange -> {
          deleted.add(exchange.getRequestURI().getPath().substring("/bucket/".length()));
          respond(exchange, 204, "");
        },
        storage -> storage.deleteAll(names));

    assertThat(deleted).containsExactlyInAnyOrderElementsOf(names);
  }

  /** A zero timeout simulates a slow upload whose first attempt outlasts the retry timeout. */
  @Test
  void theTimeForRetriesBeginsWithTheFirstFailure() {
    assertThat(attempts(new S3Retries(Duration.ZERO), status(503))).isEqualTo(2);
  }

  @Test
  void aRefusalOrAnEndpointThatNeverAnsweredIsNotRetried() {
    for (RuntimeException failure : List.of(status(403), SdkClientException.create("refused"))) {
      assertThat(attempts(new S3Retries(Duration.ofMinutes(1)), failure)).isOne();
    }
  }

  @Test
  void afterATimeoutRequestsFailAtOnceUntilOneSucceeds() {
    S3Retries retries = new S3Retries(Duration.ofMillis(90));

    assertThat(attempts(retries, status(503))).isGreaterThan(1);
    assertThat(attempts(retries, status(503))).isOne();
    retries.call(() -> true);
    assertThat(attempts(retries, SdkClientException.create("reset"))).isGreaterThan(1);
  }

  @Test
  void credentialsComeFromOneProfile() throws IOException {
    assertThat(credentials(PROFILES, Map.of()))
        .isEqualTo(AwsBasicCredentials.create("first", "one"));
    assertThat(credentials(PROFILES, Map.of("AWS_PROFILE", "other")))
        .isEqualTo(AwsSessionCredentials.create("second", "two", "token"));
    assertThat(
            credentials(
                "[only]\r\naws_access_key_id=a\r\naws_secret_access_key=b\r\n",
                Map.of("AWS_PROFILE", "other")))
        .isEqualTo(AwsBasicCredentials.create("a", "b"));
    assertThatThrownBy(() -> credentials(PROFILES.replace("default", "third"), Map.of()))
        .hasMessageEndingWith("no profile 'default'; set AWS_PROFILE to one of other, third");
    assertThatThrownBy(
            () -> credentials(PROFILES.replace("aws_secret_access_key = one", ""), Map.of()))
        .hasMessageContaining("lacks");
  }

  private void withService(HttpHandler service, Consumer<ObjectStorage> test) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", service);
    server.start();
    S3Options options =
        new S3Options(
            Optional.of("http://127.0.0.1:" + server.getAddress().getPort()),
            Optional.empty(),
            false,
            Optional.empty(),
            Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "secret"));
    try (ObjectStorage storage = ObjectStorage.open("s3://bucket", options, directory)) {
      test.accept(storage);
    } finally {
      server.stop(0);
    }
  }

  private static void respond(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.getRequestBody().readAllBytes();
      exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
      if (!body.isEmpty()) {
        exchange.getResponseBody().write(body.getBytes(UTF_8));
      }
    }
  }

  private static String version(String element, String key, String id, boolean isLatest) {
    return "<%s><Key>%s</Key><VersionId>%s</VersionId><IsLatest>%s</IsLatest><Size>10</Size></%s>"
        .formatted(element, key, id, isLatest, element);
  }

  private AwsCredentials credentials(String text, Map<String, String> environment)
      throws IOException {
    Path file = Files.writeString(directory.resolve("credentials"), text);
    return new S3Options(Optional.empty(), Optional.empty(), false, Optional.of(file), environment)
        .credentials();
  }

  private static RuntimeException status(int code) {
    return S3Exception.builder().statusCode(code).build();
  }

  private static int attempts(S3Retries retries, RuntimeException failure) {
    AtomicInteger attempts = new AtomicInteger();
    Supplier<Boolean> request =
        () -> {
          attempts.incrementAndGet();
          throw failure;
        };
    assertThatThrownBy(() -> retries.call(request)).isSameAs(failure);
    return attempts.get();
  }
}
