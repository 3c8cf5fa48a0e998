package dev.staffetta.jmap;

import dev.staffetta.config.JmapSettings;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Spool;
import dev.staffetta.ports.SpooledMessage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.StreamLimitReachedException;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Accepts client uploads from any method: the data is written to disk as it arrives, then stored
 * where every node can read it.
 */
public final class UploadHandler {
  private final JmapSettings settings;
  private final JmapPorts ports;
  private final HourlyLimiter uploaded;

  /** Of one node, with one count of what each account has uploaded. */
  public UploadHandler(JmapSettings settings, JmapPorts ports) {
    this.settings = settings;
    this.ports = ports;
    this.uploaded = new HourlyLimiter(settings.maxUploadedInBytes());
  }

  /** What was uploaded. */
  public record Upload(ContentId content, long size) {
    /** By which later requests name it. */
    public String blobId() {
      return JmapIds.ofBlob(content);
    }
  }

  /**
   * Takes one; fails with {@link JmapRequestException} when it is too large, and with {@link
   * Refusal.Code#OVERQUOTA} when the account has uploaded too much lately.
   */
  public CompletionStage<Upload> store(AccountId account, Source<ByteString, ?> bytes) {
    return spooled(bytes)
        .thenCompose(
            upload ->
                kept(account, upload)
                    .whenComplete((done, failure) -> upload.release())
                    .thenApply(done -> new Upload(upload.content(), upload.size())));
  }

  /**
   * Hears out who sends more than is taken, and says so: a client that still sends when the answer
   * comes may never see it.
   */
  public CompletionStage<Upload> drainAndReject(Source<ByteString, ?> bytes) {
    return bytes
        .limitWeighted(mostHeard(), chunk -> (long) chunk.size())
        .runWith(Sink.ignore(), ports.materializer())
        .handle(
            (heard, failure) -> {
              throw tooLarge();
            });
  }

  private long mostHeard() {
    return Math.max(settings.maxUploadSizeInBytes(), settings.maxUploadedInBytes());
  }

  private CompletionStage<SpooledMessage> spooled(Source<ByteString, ?> bytes) {
    Spool.Writer writer = ports.spool().open();
    long most = settings.maxUploadSizeInBytes();
    return bytes
        .limitWeighted(mostHeard(), chunk -> (long) chunk.size())
        .runWith(
            Sink.foldAsync(
                0L,
                (before, chunk) -> {
                  long size = before + chunk.size();
                  return size > most
                      ? CompletableFuture.completedStage(size)
                      : writer.append(chunk).thenApply(taken -> size);
                }),
            ports.materializer())
        .thenCompose(
            size -> size > most ? CompletableFuture.failedStage(tooLarge()) : writer.finish())
        .exceptionallyCompose(
            failure -> {
              writer.discard();
              return CompletableFuture.failedStage(
                  failure.getCause() instanceof StreamLimitReachedException
                          || failure instanceof StreamLimitReachedException
                      ? tooLarge()
                      : failure);
            });
  }

  private CompletionStage<Void> kept(AccountId account, SpooledMessage upload) {
    return uploaded.tryAcquire(account, upload.size())
        ? ports.contents().keep(account, upload)
        : CompletableFuture.failedStage(
            new Refusal(Refusal.Code.OVERQUOTA, "hourly upload limit exceeded, try again later"));
  }

  /** What is said of one that is larger than any may be. */
  private JmapRequestException tooLarge() {
    return JmapRequestException.limit(
        "maxSizeUpload", "at most " + settings.maxUploadSizeInBytes() + " bytes");
  }
}
