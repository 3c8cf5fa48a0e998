package dev.staffetta.incoming.reports;

import dev.staffetta.dmarc.report.AggregateReport;
import dev.staffetta.dmarc.report.DmarcReportParser;
import dev.staffetta.junk.MessageOrigin;
import dev.staffetta.junk.MessageOriginParser;
import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.HeaderFieldReader;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.ContentStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects DMARC reports among delivered messages and parses them. A report that is unauthenticated,
 * or is about a domain that is not ours, is treated as ordinary mail.
 */
public final class DmarcReportReceiver {
  private static final Logger log = LoggerFactory.getLogger(DmarcReportReceiver.class);

  /** RFC 9990 3.5.2; older ones write it in other letters. */
  private static final Pattern SUBJECT =
      Pattern.compile("\\s*report domain:.*", Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  /** Packed, a report of thousands of rows has some 100 KB. */
  private static final long MAX_BYTES = 2 << 20;

  /** Several come at midnight; whoever sends thousands has no domain to report on. */
  private static final int MAX_WAITING = 1_000;

  private static final Duration TASK_TIMEOUT = Duration.ofMinutes(1);

  private final DmarcReportService reports;
  private final ContentStore contents;
  private final Function<String, CompletionStage<Boolean>> isOurs;
  private final Materializer materializer;
  private final Executor blocking;
  private final SerialTaskQueue turns;

  /**
   * @param isOurs whether a domain is of this cluster
   * @param blocking where reports are read
   */
  public DmarcReportReceiver(
      DmarcReportService reports,
      ContentStore contents,
      Function<String, CompletionStage<Boolean>> isOurs,
      Materializer materializer,
      Executor blocking) {
    this.reports = reports;
    this.contents = contents;
    this.isOurs = isOurs;
    this.materializer = materializer;
    this.blocking = blocking;
    this.turns = new SerialTaskQueue(MAX_WAITING, TASK_TIMEOUT, materializer);
  }

  /** A mail from outside was placed in an account. */
  public void onDelivered(AccountId account, ContentId content, MessageSummary message) {
    if (message.envelope().subject().filter(text -> SUBJECT.matcher(text).matches()).isPresent()) {
      file(message.body())
          .ifPresent(
              file -> {
                if (!turns.submit(() -> look(account, content, message, file))) {
                  log.info("{} not checked for a DMARC report: the backlog is full", content);
                }
              });
    }
  }

  private CompletionStage<Done> look(
      AccountId account, ContentId content, MessageSummary message, BodyPart file) {
    return take(account, content, message, file)
        .exceptionally(
            failure -> {
              log.info("{} is not a DMARC report: {}", content, failure.toString());
              return Done.getInstance();
            });
  }

  /** The first part that is no text, or the whole message where it has no parts. */
  private static Optional<BodyPart> file(BodyPart message) {
    return parts(message)
        .filter(part -> !part.type().is("multipart") && part.bodySize() <= MAX_BYTES)
        .filter(part -> part.type().is("text", "xml") || !part.type().is("text"))
        .findFirst();
  }

  private static Stream<BodyPart> parts(BodyPart part) {
    return Stream.concat(
        Stream.of(part), part.parts().stream().flatMap(DmarcReportReceiver::parts));
  }

  private CompletionStage<Done> take(
      AccountId account, ContentId content, MessageSummary message, BodyPart file) {
    return contents
        .readSmall(
            account, content, 0, (int) Math.min(ContentStore.MAX_SMALL_BYTES, message.headerSize()))
        .thenApply(DmarcReportReceiver::sender)
        .thenCompose(
            sender ->
                sender.isEmpty()
                    ? CompletableFuture.completedStage(Done.getInstance())
                    : contents
                        .read(account, content, file.bodyOffset(), file.bodySize())
                        .runWith(
                            Sink.fold(ByteString.emptyByteString(), ByteString::concat),
                            materializer)
                        .thenApplyAsync(bytes -> read(file, bytes), blocking)
                        .thenCompose(report -> keep(ReceivedDmarcReport.of(report, sender.get()))));
  }

  /** Who vouches for the mail. */
  private static Optional<String> sender(ByteString header) {
    MessageOriginParser reader = new MessageOriginParser();
    HeaderFieldReader fields = new HeaderFieldReader(reader::field);
    fields.offer(header.toArrayUnsafe());
    fields.finish();
    MessageOrigin origin = reader.origin();
    return origin.verifiedDomains().stream().sorted().findFirst();
  }

  private static AggregateReport read(BodyPart file, ByteString bytes) {
    InputStream in = new ByteArrayInputStream(bytes.toArrayUnsafe());
    boolean isBase64 = file.encoding().filter("base64"::equals).isPresent();
    try (InputStream decoded = isBase64 ? Base64.getMimeDecoder().wrap(in) : in) {
      return DmarcReportParser.read(decoded);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private CompletionStage<Done> keep(ReceivedDmarcReport report) {
    return isOurs
        .apply(report.policy().domain())
        .thenCompose(
            ours ->
                ours
                    ? reports.receive(report)
                    : CompletableFuture.completedStage(Done.getInstance()));
  }
}
