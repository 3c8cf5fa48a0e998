package dev.staffetta.imap.sort;

import dev.staffetta.imap.search.MessageSearch;
import dev.staffetta.imap.search.SearchRequest;
import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.FieldReader;
import dev.staffetta.mime.MessageEnvelope;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Contents;
import dev.staffetta.ports.Refusal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Finds messages as SEARCH does and groups them into threads. One instance per connection. */
public final class MessageThreads {
  /** How many headers are read at the same time. */
  private static final int READS = 4;

  private final MessageSearch search;
  private final Contents contents;
  private final Summaries summaries;
  private final Materializer materializer;
  private final Executor executor;

  /** Reads from these contents what {@code search} finds. */
  public MessageThreads(MessageSearch search, Contents contents, Materializer materializer) {
    this.search = search;
    this.contents = contents;
    this.summaries = new Summaries(contents);
    this.materializer = materializer;
    this.executor = materializer.executionContext();
  }

  /** The conversations of the messages that match, by the date of the first of each. */
  public CompletionStage<List<Conversation>> thread(
      SearchRequest request, ThreadAlgorithm algorithm) {
    return search
        .search(request)
        .thenCompose(
            uids -> {
              Source<Summarized, NotUsed> messages =
                  summaries.of(request.account(), request.table(), uids);
              return algorithm == ThreadAlgorithm.ORDEREDSUBJECT
                  ? messages
                      .map(Conversation::of)
                      .runWith(Sink.seq(), materializer)
                      .thenApplyAsync(MessageThreads::bySubject, executor)
                  : byReferences(request.account(), messages, algorithm);
            });
  }

  /** Each is added as it comes: identifiers that many messages name are kept once. */
  private CompletionStage<List<Conversation>> byReferences(
      AccountId account, Source<Summarized, NotUsed> messages, ThreadAlgorithm algorithm) {
    References references = new References();
    return messages
        .mapAsync(READS, message -> referring(account, message))
        .via(summaries.end())
        .runForeach(m -> references.add(m.message(), m.id(), m.references()), materializer)
        .thenApplyAsync(
            done ->
                algorithm == ThreadAlgorithm.REFS
                    ? references.conversationsByArrival()
                    : references.conversations(),
            executor);
  }

  /** RFC 5256 3, ORDEREDSUBJECT. */
  private static List<Conversation> bySubject(List<Conversation> messages) {
    Map<String, Conversation> bySubject = new HashMap<>();
    List<Conversation> firsts = new ArrayList<>();
    messages.stream()
        .sorted(Conversation.BY_DATE)
        .forEach(
            message -> {
              Conversation first = bySubject.putIfAbsent(message.subject(), message);
              if (first == null) {
                firsts.add(message);
              } else {
                first.replies().add(message);
              }
            });
    return firsts;
  }

  private CompletionStage<Referring> referring(AccountId account, Summarized message) {
    Conversation alone = Conversation.of(message);
    if (message.summary().isEmpty()) {
      return CompletableFuture.completedStage(new Referring(alone, Optional.empty(), List.of()));
    }
    MessageEnvelope envelope = message.summary().get().envelope();
    Optional<String> id = envelope.messageId().flatMap(f -> References.ids(f).stream().findFirst());
    List<String> repliesTo =
        envelope.inReplyTo().stream().flatMap(f -> References.ids(f).stream()).limit(1).toList();
    return references(account, message.message().content(), message.summary().get().body())
        .thenApply(refs -> new Referring(alone, id, refs.isEmpty() ? repliesTo : refs));
  }

  /** What the References field names, which no summary holds; nothing if the content is gone. */
  private CompletionStage<List<String>> references(
      AccountId account, ContentId content, BodyPart header) {
    List<String> found = new ArrayList<>();
    FieldReader fields =
        new FieldReader(
            (name, value) -> {
              // There is one such field (RFC 5322 3.6); a header may be nothing but them.
              if (name.equals("references") && found.isEmpty()) {
                found.addAll(References.ids(value));
              }
            });
    CompletionStage<?> read =
        header.headerSize() <= Contents.SMALL
            ? contents
                .readSmall(account, content, header.headerOffset(), (int) header.headerSize())
                .thenAccept(bytes -> fields.offer(bytes.toArrayUnsafe()))
            : contents
                .read(account, content, header.headerOffset(), header.headerSize())
                .via(summaries.end())
                .map(ByteString::toArrayUnsafe)
                .runForeach(fields::offer, materializer);
    return read.handle(
        (done, failure) -> {
          if (failure != null && Refusal.of(failure).code() != Refusal.Code.NONEXISTENT) {
            throw new CompletionException(failure);
          }
          fields.finish();
          return List.copyOf(found);
        });
  }

  /** Stops what is under way: its stages fail. For the end of the connection. */
  public void close() {
    summaries.close();
  }

  /** A message, and the identifiers by which others and it refer to one another. */
  private record Referring(Conversation message, Optional<String> id, List<String> references) {}
}
