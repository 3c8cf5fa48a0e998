package dev.staffetta.jmap.mail;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.authentication.SenderVerdict;
import dev.staffetta.jmap.Json;
import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.mime.Preview;
import dev.staffetta.ports.Mails.Mail;
import dev.staffetta.ports.Mails.Place;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Writes emails as JSON with the properties that a call asks for (RFC 8621 4.1). Used for one call.
 */
final class EmailWriter {
  /** RFC 8621 4.1.4. */
  private static final int PREVIEW_CHARACTERS = 256;

  private final EmailRequest request;
  private final ResponseRoom room;

  EmailWriter(EmailRequest request, ResponseRoom room) {
    this.request = request;
    this.room = room;
  }

  /** What the call wants. */
  EmailRequest request() {
    return request;
  }

  /** What the account's index knows of a mail. */
  ObjectNode ofIndex(Mail mail) {
    return ofIndex(mail, request);
  }

  static ObjectNode ofIndex(Mail mail, EmailRequest request) {
    ObjectNode json = Json.object().put("id", MailIds.of(mail.id()));
    if (request.wants("blobId")) {
      json.put("blobId", MailBlob.idOf(mail.id()));
    }
    if (request.wants("threadId")) {
      json.put("threadId", MailIds.ofThread(mail.thread()));
    }
    if (request.wants("mailboxIds")) {
      ObjectNode mailboxes = json.putObject("mailboxIds");
      mail.places().stream()
          .map(Place::mailbox)
          .forEach(mailbox -> mailboxes.put(MailIds.ofFolder(mailbox), true));
    }
    if (request.wants("keywords")) {
      ObjectNode keywords = json.putObject("keywords");
      new TreeSet<>(mail.keywords()).forEach(keyword -> keywords.put(keyword, true));
    }
    if (request.wants("size")) {
      json.put("size", mail.size());
    }
    if (request.wants("receivedAt")) {
      json.put(
          "receivedAt",
          DateTimeFormatter.ISO_INSTANT.format(mail.receivedAt().truncatedTo(ChronoUnit.SECONDS)));
    }
    return json;
  }

  /** Adds what the message itself says. */
  CompletionStage<ObjectNode> withMessage(
      ObjectNode json, MessageSummary summary, MessageBytes message) {
    BodyPart body = summary.body();
    BodyLists lists = BodyLists.of(body);
    PartIds ids = PartIds.of(body);
    PartWriter parts = new PartWriter(request.bodyProperties(), message, ids, room);
    if (request.wants("hasAttachment")) {
      json.put("hasAttachment", lists.hasAttachment());
    }
    CompletionStage<ObjectNode> written = CompletableFuture.completedStage(json);
    if (request.readsHeader()) {
      written = written.thenCompose(so -> message.header(body).thenApply(h -> header(so, h)));
    }
    if (request.wants("preview")) {
      written =
          written.thenCompose(
              so -> shown(body, message, PREVIEW_CHARACTERS).thenApply(t -> so.put("preview", t)));
    }
    if (request.wants("bodyStructure")) {
      written =
          written.thenCompose(so -> parts.one(body).thenApply(b -> so.set("bodyStructure", b)));
    }
    written = withList(written, "textBody", lists.textBody(), parts);
    written = withList(written, "htmlBody", lists.htmlBody(), parts);
    written = withList(written, "attachments", lists.attachments(), parts);
    return request.wants("bodyValues")
        ? written.thenCompose(so -> withValues(so, wantedTexts(body, lists), ids, message))
        : written;
  }

  private ObjectNode header(ObjectNode json, HeaderList header) {
    if (request.wants("headers")) {
      json.set("headers", room.take(PartWriter.headers(header)));
    }
    request.fields().forEach((name, field) -> json.set(name, room.take(field.in(header))));
    // Email/parse has set it to null: a blob's sender wrote all of its header.
    if (request.wants(EmailRequest.SENDER_VERDICT) && !json.has(EmailRequest.SENDER_VERDICT)) {
      json.set(EmailRequest.SENDER_VERDICT, room.take(senderVerdict(header)));
    }
    return json;
  }

  private static ObjectNode senderVerdict(HeaderList header) {
    // The rest of a truncated header may hold another From field.
    List<HeaderList.Field> fields = header.isWhole() ? header.fields() : List.of();
    SenderVerdict verdict =
        SenderVerdict.of(
            fields.stream()
                .map(each -> new SenderVerdict.Field(each.name(), each.octets()))
                .toList());
    return Json.object().put("status", verdict.status().text()).put("domain", verdict.domain());
  }

  private CompletionStage<ObjectNode> withList(
      CompletionStage<ObjectNode> written, String name, List<BodyPart> list, PartWriter parts) {
    return request.wants(name)
        ? written.thenCompose(so -> parts.all(list).thenApply(json -> so.set(name, json)))
        : written;
  }

  /** The first words of a message, as many characters at most. */
  static CompletionStage<String> shown(BodyPart body, MessageBytes message, int most) {
    return Preview.textOf(body)
        .map(
            part ->
                message
                    .read(part.bodyOffset(), Preview.sizeIn(part))
                    .thenApply(
                        bytes -> {
                          Preview preview = new Preview(part);
                          preview.offer(bytes.toArrayUnsafe());
                          return preview.finish(most);
                        }))
        .orElseGet(() -> CompletableFuture.completedStage(""));
  }

  private Set<BodyPart> wantedTexts(BodyPart body, BodyLists lists) {
    List<BodyPart> wanted = new ArrayList<>();
    if (request.isTextWanted()) {
      wanted.addAll(lists.textBody());
    }
    if (request.isHtmlWanted()) {
      wanted.addAll(lists.htmlBody());
    }
    if (request.isAllWanted()) {
      addAll(body, wanted);
    }
    wanted.removeIf(part -> !part.type().is("text"));
    return new LinkedHashSet<>(wanted);
  }

  private static void addAll(BodyPart part, List<BodyPart> into) {
    into.add(part);
    part.parts().forEach(inner -> addAll(inner, into));
  }

  private CompletionStage<ObjectNode> withValues(
      ObjectNode json, Set<BodyPart> texts, PartIds ids, MessageBytes message) {
    ObjectNode values = json.putObject("bodyValues");
    BodyValues reader = new BodyValues(message, request.mostBytes(), room);
    CompletionStage<ObjectNode> written = CompletableFuture.completedStage(json);
    for (BodyPart part : texts) {
      written =
          written.thenCompose(
              so ->
                  reader
                      .of(part)
                      .thenApply(
                          value -> {
                            values.set(ids.id(part).orElseThrow(), room.take(value));
                            return so;
                          }));
    }
    return written;
  }
}
