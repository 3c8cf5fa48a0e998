package dev.staffetta.jmap.mail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import dev.staffetta.jmap.SetArguments;
import dev.staffetta.jmap.SetError;
import dev.staffetta.jmap.SetErrorException;
import dev.staffetta.jmap.SetResponse;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.EmailIndex.Email;
import dev.staffetta.ports.EmailIndex.EmailList;
import dev.staffetta.ports.EmailIndex.MessageLocation;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code Email/set} (RFC 8621 4.6). */
final class EmailSet implements JmapMethod {
  /** To destroy mails that other clients move about. */
  private static final int MAX_TRIES = 5;

  @Override
  public String name() {
    return "Email/set";
  }

  @Override
  public JmapCapability capability() {
    return MailCapability.MAIL;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    SetArguments call = SetArguments.read(arguments, context);
    List<ContentId> named =
        Stream.concat(call.update().keySet().stream(), call.destroy().stream())
            .flatMap(id -> JmapMailIds.parseEmailId(id).stream())
            .toList();
    return context
        .ports()
        .mails()
        .emails(context.account(), named)
        .thenCompose(
            before -> {
              call.checkState(before.state());
              SetResponse response = new SetResponse(context);
              return ImmutablePropertyFilter.removeUnchanged(call, before, context)
                  .thenCompose(
                      changes ->
                          ExistingMailboxes.of(changes, context)
                              .thenCompose(there -> run(changes, response, before, there, context)))
                  .thenApply(state -> JmapMethodResult.of(response.json(before.state(), state)));
            });
  }

  /** Gives the state after it all. */
  private static CompletionStage<String> run(
      SetArguments call,
      SetResponse response,
      EmailList before,
      ExistingMailboxes there,
      JmapCallContext context) {
    return create(call, response, there, context)
        .thenCompose(
            created ->
                update(call, response, before, there, context)
                    .thenCompose(done -> destroy(call, response, before, context))
                    .thenCompose(done -> reportCreated(created, response, context)));
  }

  /**
   * Tells of new mails what the client does not know.
   *
   * @return the state with them
   */
  static CompletionStage<String> reportCreated(
      Map<String, EmailSaver.SavedEmail> created, SetResponse response, JmapCallContext context) {
    return context
        .ports()
        .mails()
        .emails(
            context.account(), created.values().stream().map(EmailSaver.SavedEmail::id).toList())
        .thenApply(
            after -> {
              Map<ContentId, Long> threads =
                  after.mails().stream().collect(Collectors.toMap(Email::id, Email::thread));
              created.forEach(
                  (creationId, saved) ->
                      response.created(
                          creationId,
                          JmapJson.object()
                              .put("id", JmapMailIds.of(saved.id()))
                              .put("blobId", EmailBlob.idOf(saved.id()))
                              .put(
                                  "threadId",
                                  JmapMailIds.ofThread(threads.getOrDefault(saved.id(), 0L)))
                              .put("size", saved.size())));
              return after.state();
            });
  }

  // Creation.

  private static CompletionStage<Map<String, EmailSaver.SavedEmail>> create(
      SetArguments call, SetResponse response, ExistingMailboxes there, JmapCallContext context) {
    Map<String, EmailSaver.SavedEmail> created = new LinkedHashMap<>();
    CompletionStage<Void> all = CompletableFuture.completedStage(null);
    for (Map.Entry<String, ObjectNode> entry : call.create().entrySet()) {
      all =
          all.thenCompose(before -> each(() -> create(entry.getValue(), there, context)))
              .handle(
                  (saved, failure) -> {
                    if (failure == null) {
                      created.put(entry.getKey(), saved);
                    } else {
                      response.notCreated(entry.getKey(), errorOf(failure, "overQuota"));
                    }
                    return null;
                  });
    }
    return all.thenApply(done -> created);
  }

  /** A failure before the first step is one like any other. */
  static <T> CompletionStage<T> each(Supplier<CompletionStage<T>> step) {
    return CompletableFuture.completedStage(null).thenCompose(start -> step.get());
  }

  private static CompletionStage<EmailSaver.SavedEmail> create(
      ObjectNode email, ExistingMailboxes there, JmapCallContext context) {
    Set<Long> mailboxes = EmailPatch.mailboxes(email.path("mailboxIds"), context);
    there.require(mailboxes);
    Set<String> keywords =
        email.hasNonNull("keywords") ? EmailPatch.keywords(email.get("keywords")) : Set.of();
    Instant now = Instant.now();
    ComposedMessage composed =
        new EmailComposer(
                email,
                ContentId.random(),
                now,
                context.account().domain(),
                context.settings().maxRequestSizeInBytes())
            .compose();
    return composed
        .bytes(context)
        .thenCompose(
            bytes ->
                new EmailSaver(context)
                    .save(bytes, mailboxes, keywords, receivedAt(email.path("receivedAt"), now)));
  }

  static Instant receivedAt(JsonNode given, Instant otherwise) {
    if (given.isMissingNode() || given.isNull()) {
      return otherwise;
    }
    try {
      return Instant.parse(given.asText());
    } catch (DateTimeParseException e) {
      throw SetErrorException.invalid("must be a time such as 2026-01-02T03:04:05Z", "receivedAt");
    }
  }

  // Changes: mails that are to be changed alike are changed together.

  /** What mails have in common that are filed together. */
  private record MailboxMove(Set<Long> from, Set<Long> to) {}

  private static CompletionStage<Void> update(
      SetArguments call,
      SetResponse response,
      EmailList before,
      ExistingMailboxes mailboxes,
      JmapCallContext context) {
    Map<String, Email> there = byId(before);
    Map<EmailPatch, List<Email>> marks = new LinkedHashMap<>();
    Map<MailboxMove, List<Email>> filings = new LinkedHashMap<>();
    for (Map.Entry<String, ObjectNode> entry : call.update().entrySet()) {
      String id = entry.getKey();
      Email mail = there.get(id);
      try {
        if (mail == null) {
          throw SetErrorException.notFound();
        } else if (call.destroy().contains(id)) {
          throw new SetErrorException("willDestroy", "the email is destroyed by the same call");
        }
        EmailPatch patch = EmailPatch.of(entry.getValue(), context);
        Set<Long> from =
            new TreeSet<>(mail.places().stream().map(MessageLocation::mailbox).toList());
        Set<Long> to = patch.mailboxesOf(mail);
        if (!from.equals(to)) {
          mailboxes.require(to);
        }
        EmailPatch change = new EmailRights(context.access()).requireUpdate(mail, patch);
        marks.computeIfAbsent(change, unmet -> new ArrayList<>()).add(mail);
        if (!from.equals(to)) {
          filings.computeIfAbsent(new MailboxMove(from, to), unmet -> new ArrayList<>()).add(mail);
        }
      } catch (SetErrorException e) {
        response.notUpdated(id, e.error());
      }
    }
    EmailUpdater mover = new EmailUpdater(context);
    Map<ContentId, SetError> failed = new HashMap<>();
    CompletionStage<Void> all = CompletableFuture.completedStage(null);
    for (Map.Entry<EmailPatch, List<Email>> some : marks.entrySet()) {
      all =
          all.thenCompose(done -> mover.updateKeywords(some.getValue(), some.getKey()))
              .exceptionally(
                  failure -> note(errorOf(failure, "tooManyKeywords"), some.getValue(), failed));
    }
    for (Map.Entry<MailboxMove, List<Email>> some : filings.entrySet()) {
      all =
          all.thenCompose(
                  done -> {
                    // One change is made as a whole, or refused (RFC 8620 5.3).
                    List<Email> left =
                        some.getValue().stream().filter(m -> !failed.containsKey(m.id())).toList();
                    return left.isEmpty()
                        ? CompletableFuture.completedStage(null)
                        : mover.setMailboxes(left, some.getKey().to());
                  })
              .exceptionally(
                  failure -> note(errorOf(failure, "overQuota"), some.getValue(), failed));
    }
    return all.thenAccept(
        done ->
            marks.values().stream()
                .flatMap(List::stream)
                .forEach(
                    mail -> {
                      if (failed.containsKey(mail.id())) {
                        response.notUpdated(JmapMailIds.of(mail.id()), failed.get(mail.id()));
                      } else {
                        response.updated(JmapMailIds.of(mail.id()));
                      }
                    }));
  }

  private static Void note(SetError error, List<Email> mails, Map<ContentId, SetError> failed) {
    mails.forEach(mail -> failed.putIfAbsent(mail.id(), error));
    return null;
  }

  /**
   * What went wrong with one mail (RFC 8621 4.6).
   *
   * @param limit what it is called when there are too many of something
   */
  static SetError errorOf(Throwable failure, String limit) {
    Refusal refusal = Refusal.of(failure);
    return refusal.code() == Refusal.Code.LIMIT
        ? new SetError(limit, refusal.getMessage())
        : SetError.of(failure);
  }

  private static Map<String, Email> byId(EmailList mails) {
    return mails.mails().stream()
        .collect(
            Collectors.toMap(mail -> JmapMailIds.of(mail.id()), mail -> mail, (one, same) -> one));
  }

  // Destruction.

  private static CompletionStage<Void> destroy(
      SetArguments call, SetResponse response, EmailList before, JmapCallContext context) {
    Map<String, Email> there = byId(before);
    List<Email> mails = new ArrayList<>();
    for (String id : call.destroy()) {
      try {
        Email mail = Optional.ofNullable(there.get(id)).orElseThrow(SetErrorException::notFound);
        new EmailRights(context.access()).requireDestroy(mail);
        mails.add(mail);
      } catch (SetErrorException e) {
        response.notDestroyed(id, e.error());
      }
    }
    return destroy(mails, MAX_TRIES, context)
        .handle(
            (done, failure) -> {
              for (Email mail : mails) {
                if (failure == null) {
                  response.destroyed(JmapMailIds.of(mail.id()));
                } else {
                  response.notDestroyed(JmapMailIds.of(mail.id()), SetError.of(failure));
                }
              }
              return null;
            });
  }

  /** Again where another client has moved or copied some meanwhile. */
  private static CompletionStage<Void> destroy(
      List<Email> mails, int tries, JmapCallContext context) {
    return new EmailUpdater(context)
        .destroy(mails)
        .thenCompose(
            done ->
                context
                    .ports()
                    .mails()
                    .emails(context.account(), mails.stream().map(Email::id).toList()))
        .thenCompose(
            left -> {
              if (left.mails().isEmpty()) {
                return CompletableFuture.completedStage(null);
              }
              left.mails().forEach(new EmailRights(context.access())::requireDestroy);
              return tries > 1
                  ? destroy(left.mails(), tries - 1, context)
                  : CompletableFuture.failedStage(
                      new Refusal(Refusal.Code.INUSE, "other clients are moving these emails"));
            });
  }
}
