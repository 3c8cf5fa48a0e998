package dev.staffetta.jmap.blob;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.imap.ObjectIds;
import dev.staffetta.jmap.Answer;
import dev.staffetta.jmap.Arguments;
import dev.staffetta.jmap.CallContext;
import dev.staffetta.jmap.Capability;
import dev.staffetta.jmap.GetCall;
import dev.staffetta.jmap.Json;
import dev.staffetta.jmap.Method;
import dev.staffetta.jmap.MethodError;
import dev.staffetta.jmap.mail.MailBlob;
import dev.staffetta.jmap.mail.MailCapability;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.MailboxId;
import dev.staffetta.ports.Mails.Mail;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/** {@code Blob/lookup} (RFC 9404 4.3): finds the objects that contain a blob. */
final class BlobLookup implements Method {
  @Override
  public String name() {
    return "Blob/lookup";
  }

  @Override
  public Capability capability() {
    return BlobCapability.BLOB;
  }

  @Override
  public CompletionStage<Answer> answer(Arguments arguments, CallContext context) {
    arguments.checkAccount(context);
    List<String> types = arguments.optionalStrings("typeNames").orElse(List.of());
    if (!BlobCapability.TYPES.containsAll(types)) {
      throw new MethodError("unknownDataType", "only " + BlobCapability.TYPES);
    }
    // All of them are of mail, which is not there for who does not use it (RFC 9404 4.3).
    if (!types.isEmpty() && !context.uses(MailCapability.MAIL)) {
      throw new MethodError("unknownDataType", types + " are of " + MailCapability.MAIL.uri());
    }
    List<String> ids =
        arguments.optionalStrings("ids").orElse(List.of()).stream()
            .map(context.created()::orAsWritten)
            .distinct()
            .toList();
    GetCall.checkCount(ids.size(), context);
    List<ContentId> contents =
        ids.stream()
            .flatMap(id -> MailBlob.of(id).stream())
            .map(MailBlob::mail)
            .distinct()
            .toList();
    return context
        .ports()
        .mails()
        .mails(context.account(), contents)
        .thenApply(
            found -> {
              Map<ContentId, Mail> mails =
                  found.mails().stream().collect(Collectors.toMap(Mail::id, Function.identity()));
              List<ObjectNode> list = new ArrayList<>();
              List<String> notFound = new ArrayList<>();
              for (String id : ids) {
                MailBlob.of(id)
                    .ifPresentOrElse(
                        blob ->
                            list.add(
                                json(
                                    id,
                                    Optional.ofNullable(mails.get(blob.mail())),
                                    types,
                                    context)),
                        () -> notFound.add(id));
              }
              ObjectNode response = GetCall.response(context, "", list, notFound);
              response.remove("state");
              return Answer.of(response);
            });
  }

  private static ObjectNode json(
      String id, Optional<Mail> mail, List<String> types, CallContext context) {
    ObjectNode json = Json.object().put("id", id);
    ObjectNode matched = json.putObject("matchedIds");
    for (String type : types) {
      matched.set(
          type,
          Json.strings(
              mail.map(
                      there ->
                          switch (type) {
                            case "Email" -> List.of(ObjectIds.of(there.id()));
                            case "Thread" -> List.of(ObjectIds.ofThread(there.thread()));
                            default ->
                                there.places().stream()
                                    .map(
                                        place ->
                                            ObjectIds.of(
                                                new MailboxId(context.account(), place.mailbox())))
                                    .distinct()
                                    .toList();
                          })
                  .orElse(List.of())));
    }
    return json;
  }
}
