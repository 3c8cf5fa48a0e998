package dev.staffetta.admin.endpoint;

import com.google.common.primitives.Ints;
import dev.staffetta.listen.HttpGate;
import dev.staffetta.memory.RequestMemory;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.DirectoryListing;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;

/** Applies an operation's {@link MemoryLimits} to a request, for the admin API and for SCIM. */
public final class RequestAdmission {
  private static final Duration BODY_TIMEOUT = Duration.ofSeconds(20);

  private RequestAdmission() {}

  /**
   * Waits for memory, and reads the body unless it is streamed.
   *
   * @param defaultMaxBytes the limit of a JSON or text body that declares no higher one
   * @return refused with TOOBIG or UNAVAILABLE
   */
  public static CompletionStage<ByteString> admit(AdminRequest request, long defaultMaxBytes) {
    return ownerOf(request)
        .thenAccept(request.memory()::setOwner)
        .thenCompose(named -> read(request, defaultMaxBytes));
  }

  /**
   * Keeps a response's memory until it has been sent.
   *
   * @throws Refusal if there is no room for the response of a request that changes nothing
   */
  public static HttpResponse hold(AdminRequest request, HttpResponse response) {
    if (!response.entity().isStrict()) {
      // The handler may have changed something, so this must not fail.
      request.memory().addUnconditionally(RequestMemory.FREE_BYTES);
    } else if (request.operation().method() == Operation.Method.GET
        && request.operation().limits().workingBytes() > 0) {
      request.memory().require(response.entity().getContentLengthOption().orElseThrow());
    }
    return response;
  }

  /**
   * A tenant's tokens share with their issuer. Operators have a share for each operation, so that a
   * small request gets the reserve for light accounts even during a backup.
   */
  private static CompletionStage<String> ownerOf(AdminRequest request) {
    return request.caller().isOperator()
        ? CompletableFuture.completedStage("operators: " + request.operation().id())
        : request
            .originalIssuer()
            .thenApply(
                issuer ->
                    issuer.domains().stream()
                        .findFirst()
                        .map("administrators of @"::concat)
                        .orElse(""));
  }

  private static CompletionStage<ByteString> read(AdminRequest request, long defaultMaxBytes) {
    Operation<?, ?> operation = request.operation();
    MemoryLimits limits = operation.limits();
    if (operation.streamsBody()) {
      HttpGate.allowStreaming(request.http());
    }
    if (operation.streamsBody() || operation.request() instanceof Payload.None) {
      return request
          .memory()
          .reserve(workingBytes(request))
          .thenApply(room -> ByteString.emptyByteString());
    }
    return HttpGate.read(
        request.http(),
        operation.maxBodyBytes(defaultMaxBytes),
        length -> length * limits.expansion() + limits.workingBytes(),
        operation.timeout().orElse(BODY_TIMEOUT),
        request.materializer());
  }

  /** A list declares what its longest page takes. */
  private static long workingBytes(AdminRequest request) {
    long full = request.operation().limits().workingBytes();
    if (!request.operation().hasParameter("limit")) {
      return full;
    }
    long items = request.query("limit").map(Ints::tryParse).orElse(DirectoryListing.MAX_LIMIT);
    return Math.min(
        full,
        Math.max(MemoryLimits.DEFAULT.workingBytes(), full * items / DirectoryListing.MAX_LIMIT));
  }
}
