package dev.staffetta.jmap.mail;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.Answer;
import dev.staffetta.jmap.Arguments;
import dev.staffetta.jmap.CallContext;
import dev.staffetta.jmap.Capability;
import dev.staffetta.jmap.GetCall;
import dev.staffetta.jmap.Json;
import dev.staffetta.jmap.Method;
import dev.staffetta.jmap.MethodError;
import dev.staffetta.mime.MessageParser;
import dev.staffetta.mime.MessageSummary;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/**
 * {@code Email/parse} (RFC 8621 4.9): parses blobs as messages, such as messages attached to
 * others.
 */
final class EmailParse implements Method {
  /** Held in memory, one at a time. */
  private static final long LARGEST = 16L * 1024 * 1024;

  private static final ByteString MBOX = ByteString.fromString("From ");

  /** What only a mail in a mailbox has. */
  private static final Set<String> NONE =
      Set.of("id", "mailboxIds", "keywords", "receivedAt", "threadId", EmailRequest.SENDER_VERDICT);

  @Override
  public String name() {
    return "Email/parse";
  }

  @Override
  public Capability capability() {
    return MailCapability.MAIL;
  }

  @Override
  public CompletionStage<Answer> answer(Arguments arguments, CallContext context) {
    arguments.checkAccount(context);
    List<String> blobIds =
        arguments
            .optionalStrings("blobIds")
            .orElseThrow(() -> MethodError.invalidArgument("blobIds", "is missing"));
    GetCall.checkCount(blobIds.size(), context);
    EmailRequest request = EmailRequest.of(arguments, EmailRequest.OF_PARSE);
    EmailWriter writer = new EmailWriter(request, new ResponseRoom(context));
    ObjectNode parsed = Json.object();
    ArrayNode notFound = Json.array();
    ArrayNode notParsable = Json.array();
    CompletionStage<Void> all = CompletableFuture.completedStage(null);
    for (String blobId : blobIds) {
      all =
          all.thenCompose(done -> MailBlobs.open(context, blobId))
              .thenCompose(
                  blob -> {
                    if (blob.isEmpty()) {
                      notFound.add(blobId);
                      return CompletableFuture.completedStage(null);
                    }
                    return MailBlobs.read(context, blob.get(), LARGEST)
                        .thenCompose(
                            bytes -> {
                              if (bytes.filter(EmailParse::isMessage).isEmpty()) {
                                notParsable.add(blobId);
                                return CompletableFuture.completedStage(null);
                              }
                              return parse(blobId, bytes.get(), request, writer)
                                  .thenAccept(json -> parsed.set(blobId, json));
                            });
                  });
    }
    return all.thenApply(
        done -> {
          ObjectNode json = Json.object().put("accountId", context.accountId());
          json.set("parsed", parsed.isEmpty() ? NullNode.instance : parsed);
          json.set("notParsable", notParsable.isEmpty() ? NullNode.instance : notParsable);
          json.set("notFound", notFound.isEmpty() ? NullNode.instance : notFound);
          return Answer.of(json);
        });
  }

  /** Whether it begins with a header field, or with the line that old programs put before one. */
  private static boolean isMessage(ByteString bytes) {
    int colon = bytes.indexOf((byte) ':');
    ByteString start = bytes.take(Math.max(0, colon));
    return start.indexOf((byte) '\n') < 0
        && (start.take(MBOX.size()).equals(MBOX)
            || !HeaderList.of(bytes.take(colon + 1).toArrayUnsafe()).fields().isEmpty());
  }

  private static CompletionStage<ObjectNode> parse(
      String blobId, ByteString bytes, EmailRequest request, EmailWriter writer) {
    MessageSummary summary = MessageParser.parse(bytes);
    ObjectNode json = Json.object();
    NONE.stream().filter(request::wants).sorted().forEach(json::putNull);
    if (request.wants("blobId")) {
      json.put("blobId", blobId);
    }
    if (request.wants("size")) {
      json.put("size", bytes.size());
    }
    return writer.withMessage(json, summary, within(blobId, bytes));
  }

  private static MessageBytes within(String blobId, ByteString bytes) {
    return new MessageBytes() {
      @Override
      public CompletionStage<ByteString> read(long offset, long length) {
        int from = (int) Math.min(offset, bytes.size());
        int until = (int) Math.min(bytes.size(), offset + length);
        return CompletableFuture.completedStage(bytes.slice(from, until));
      }

      @Override
      public Optional<String> blobId(String partId) {
        return MailBlob.of(blobId).map(message -> message.within(partId));
      }
    };
  }
}
