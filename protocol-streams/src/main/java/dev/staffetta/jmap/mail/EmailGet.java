package dev.staffetta.jmap.mail;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.GetArguments;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.EmailIndex.Email;
import dev.staffetta.ports.EmailIndex.EmailList;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/** {@code Email/get} (RFC 8621 4.2). */
final class EmailGet implements JmapMethod {
  @Override
  public String name() {
    return "Email/get";
  }

  @Override
  public JmapCapability capability() {
    return MailCapability.MAIL;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    GetArguments call =
        GetArguments.read(
            arguments,
            context,
            EmailPropertySelection.GET_DEFAULTS,
            EmailPropertySelection::isProperty);
    EmailPropertySelection request =
        EmailPropertySelection.of(arguments, EmailPropertySelection.GET_DEFAULTS);
    return ids(call, context)
        .thenCompose(ids -> context.ports().mails().emails(context.account(), ids))
        .thenCompose(
            found ->
                write(found, request, context)
                    .thenApply(
                        list ->
                            JmapMethodResult.of(
                                GetArguments.response(
                                    context, found.state(), list, notFound(call, list)))));
  }

  private static CompletionStage<List<ContentId>> ids(GetArguments call, JmapCallContext context) {
    if (call.ids().isPresent()) {
      return CompletableFuture.completedStage(
          call.ids().get().stream().flatMap(id -> JmapMailIds.parseEmailId(id).stream()).toList());
    }
    return AllEmailsLister.listEmails(context);
  }

  private static List<String> notFound(GetArguments call, List<ObjectNode> list) {
    Set<String> found = new HashSet<>();
    list.forEach(mail -> found.add(mail.get("id").textValue()));
    return call.ids().orElse(List.of()).stream().filter(id -> !found.contains(id)).toList();
  }

  /** Writes the emails as JSON, omitting any whose content no longer exists. */
  static CompletionStage<List<ObjectNode>> write(
      EmailList found, EmailPropertySelection request, JmapCallContext context) {
    EmailJsonWriter writer = new EmailJsonWriter(request, context);
    if (request.needsOnlyIndex()) {
      return CompletableFuture.completedStage(
          found.mails().stream().map(writer::writeIndexProperties).toList());
    }
    Map<ContentId, Email> mails =
        found.mails().stream().collect(Collectors.toMap(Email::id, Function.identity()));
    return new EmailSummaryReader(context.ports().contents(), context.account())
        .read(
            found.mails().stream().map(Email::id).toList(),
            (batch, summaries) -> write(batch, summaries, mails, writer, context));
  }

  private static CompletionStage<List<ObjectNode>> write(
      List<ContentId> batch,
      List<Optional<MessageSummary>> summaries,
      Map<ContentId, Email> mails,
      EmailJsonWriter writer,
      JmapCallContext context) {
    List<ContentId> existingIds = new ArrayList<>();
    List<MessageSummary> existingSummaries = new ArrayList<>();
    for (int i = 0; i < batch.size(); i++) {
      if (summaries.get(i).isPresent()) {
        existingIds.add(batch.get(i));
        existingSummaries.add(summaries.get(i).get());
      }
    }
    CompletionStage<List<ObjectNode>> all = CompletableFuture.completedStage(new ArrayList<>());
    for (int from = 0; from < existingIds.size(); from += PrefetchedMessageBytes.BATCH_SIZE) {
      int start = from;
      int end = Math.min(existingIds.size(), from + PrefetchedMessageBytes.BATCH_SIZE);
      all =
          all.thenCompose(
              list ->
                  PrefetchedMessageBytes.of(
                          existingIds.subList(start, end),
                          existingSummaries.subList(start, end),
                          writer.request(),
                          context)
                      .thenCompose(
                          bytes -> {
                            CompletionStage<List<ObjectNode>> written =
                                CompletableFuture.completedStage(list);
                            for (int i = 0; i < bytes.size(); i++) {
                              ObjectNode json =
                                  writer.writeIndexProperties(
                                      mails.get(existingIds.get(start + i)));
                              MessageSummary summary = existingSummaries.get(start + i);
                              MessageByteSource message = bytes.get(i);
                              written =
                                  written.thenCompose(
                                      before ->
                                          writer
                                              .addMessageProperties(json, summary, message)
                                              .thenApply(mail -> with(before, mail)));
                            }
                            return written;
                          }));
    }
    return all;
  }

  private static List<ObjectNode> with(List<ObjectNode> before, ObjectNode mail) {
    before.add(mail);
    return before;
  }
}
