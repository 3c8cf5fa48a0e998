package dev.staffetta.jmap.mail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.Answer;
import dev.staffetta.jmap.Arguments;
import dev.staffetta.jmap.CallContext;
import dev.staffetta.jmap.Capability;
import dev.staffetta.jmap.Json;
import dev.staffetta.jmap.Method;
import dev.staffetta.jmap.SetCall;
import dev.staffetta.jmap.SetError;
import dev.staffetta.jmap.SetRefused;
import dev.staffetta.jmap.SetResponse;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Mails.Mail;
import dev.staffetta.ports.Mails.MailList;
import dev.staffetta.ports.Mails.Place;
import dev.staffetta.ports.Refusal;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code Email/set} (RFC 8621 4.6). */
final class EmailSet implements Method {
  /** To destroy mails that other clients move about. */
  private static final int MOST_TRIES = 5;

  @Override
  public String name() {
    return "Email/set";
  }

  @Override
  public Capability capability() {
    return MailCapability.MAIL;
  }

  @Override
  public CompletionStage<Answer> answer(Arguments arguments, CallContext context) {
    SetCall call = SetCall.read(arguments, context);
    List<ContentId> named =
        Stream.concat(call.update().keySet().stream(), call.destroy().stream())
            .flatMap(id -> MailIds.mail(id).stream())
            .toList();
    return context
        .ports()
        .mails()
        .mails(context.account(), named)
        .thenCompose(
            before -> {
              call.checkState(before.state());
              SetResponse response = new SetResponse(context);
              return SentBack.leftOut(call, before, context)
                  .thenCompose(
                      changes ->
                          MailboxesThere.of(changes, context)
                              .thenCompose(there -> run(changes, response, before, there, context)))
                  .thenApply(state -> Answer.of(response.json(before.state(), state)));
            });
  }

  /** Gives the state after it all. */
  private static CompletionStage<String> run(
      SetCall call,
      SetResponse response,
      MailList before,
      MailboxesThere there,
      CallContext context) {
    return create(call, response, there, context)
        .thenCompose(
            created ->
                update(call, response, before, there, context)
                    .thenCompose(done -> destroy(call, response, before, context))
                    .thenCompose(done -> tellCreated(created, response, context)));
  }

  /**
   * Tells of new mails what the client does not know.
   *
   * @return the state with them
   */
  static CompletionStage<String> tellCreated(
      Map<String, MailSaver.Saved> created, SetResponse response, CallContext context) {
    return context
        .ports()
        .mails()
        .mails(context.account(), created.values().stream().map(MailSaver.Saved::id).toList())
        .thenApply(
            after -> {
              Map<ContentId, Long> threads =
                  after.mails().stream().collect(Collectors.toMap(Mail::id, Mail::thread));
              created.forEach(
                  (creationId, saved) ->
                      response.created(
                          creationId,
                          Json.object()
                              .put("id", MailIds.of(saved.id()))
                              .put("blobId", MailBlob.idOf(saved.id()))
                              .put(
                                  "threadId",
                                  MailIds.ofThread(threads.getOrDefault(saved.id(), 0L)))
                              .put("size", saved.size())));
              return after.state();
            });
  }

  // Creation.

  private static CompletionStage<Map<String, MailSaver.Saved>> create(
      SetCall call, SetResponse response, MailboxesThere there, CallContext context) {
    Map<String, MailSaver.Saved> created = new LinkedHashMap<>();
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

  private static CompletionStage<MailSaver.Saved> create(
      ObjectNode email, MailboxesThere there, CallContext context) {
    Set<Long> mailboxes = EmailChange.mailboxes(email.path("mailboxIds"), context);
    there.require(mailboxes);
    Set<String> keywords =
        email.hasNonNull("keywords") ? EmailChange.keywords(email.get("keywords")) : Set.of();
    Instant now = Instant.now();
    Composed composed =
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
                new MailSaver(context)
                    .save(bytes, mailboxes, keywords, receivedAt(email.path("receivedAt"), now)));
  }

  static Instant receivedAt(JsonNode given, Instant otherwise) {
    if (given.isMissingNode() || given.isNull()) {
      return otherwise;
    }
    try {
      return Instant.parse(given.asText());
    } catch (DateTimeParseException e) {
      throw SetRefused.invalid("it must be a time such as 2026-01-02T03:04:05Z", "receivedAt");
    }
  }

  // Changes: mails that are to be changed alike are changed together.

  /** What mails have in common that are filed together. */
  private record Filing(Set<Long> from, Set<Long> to) {}

  private static CompletionStage<Void> update(
      SetCall call,
      SetResponse response,
      MailList before,
      MailboxesThere mailboxes,
      CallContext context) {
    Map<String, Mail> there = byId(before);
    Map<EmailChange, List<Mail>> marks = new LinkedHashMap<>();
    Map<Filing, List<Mail>> filings = new LinkedHashMap<>();
    for (Map.Entry<String, ObjectNode> entry : call.update().entrySet()) {
      String id = entry.getKey();
      Mail mail = there.get(id);
      try {
        if (mail == null) {
          throw SetRefused.notFound();
        } else if (call.destroy().contains(id)) {
          throw new SetRefused("willDestroy", "the same call destroys it");
        }
        EmailChange change = EmailChange.of(entry.getValue(), context);
        Set<Long> from = new TreeSet<>(mail.places().stream().map(Place::mailbox).toList());
        Set<Long> to = change.mailboxesOf(mail);
        if (!from.equals(to)) {
          mailboxes.require(to);
        }
        marks.computeIfAbsent(change, unmet -> new ArrayList<>()).add(mail);
        if (!from.equals(to)) {
          filings.computeIfAbsent(new Filing(from, to), unmet -> new ArrayList<>()).add(mail);
        }
      } catch (SetRefused e) {
        response.notUpdated(id, e.error());
      }
    }
    MailMover mover = new MailMover(context);
    Map<ContentId, SetError> failed = new HashMap<>();
    CompletionStage<Void> all = CompletableFuture.completedStage(null);
    for (Map.Entry<EmailChange, List<Mail>> some : marks.entrySet()) {
      all =
          all.thenCompose(done -> mover.mark(some.getValue(), some.getKey()))
              .exceptionally(
                  failure -> note(errorOf(failure, "tooManyKeywords"), some.getValue(), failed));
    }
    for (Map.Entry<Filing, List<Mail>> some : filings.entrySet()) {
      all =
          all.thenCompose(
                  done -> {
                    // One change is made as a whole, or refused (RFC 8620 5.3).
                    List<Mail> left =
                        some.getValue().stream().filter(m -> !failed.containsKey(m.id())).toList();
                    return left.isEmpty()
                        ? CompletableFuture.completedStage(null)
                        : mover.file(left, some.getKey().to());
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
                        response.notUpdated(MailIds.of(mail.id()), failed.get(mail.id()));
                      } else {
                        response.updated(MailIds.of(mail.id()));
                      }
                    }));
  }

  private static Void note(SetError error, List<Mail> mails, Map<ContentId, SetError> failed) {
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

  private static Map<String, Mail> byId(MailList mails) {
    return mails.mails().stream()
        .collect(Collectors.toMap(mail -> MailIds.of(mail.id()), mail -> mail, (one, same) -> one));
  }

  // Destruction.

  private static CompletionStage<Void> destroy(
      SetCall call, SetResponse response, MailList before, CallContext context) {
    Map<String, Mail> there = byId(before);
    List<Mail> mails = new ArrayList<>();
    for (String id : call.destroy()) {
      if (there.containsKey(id)) {
        mails.add(there.get(id));
      } else {
        response.notDestroyed(id, SetError.notFound());
      }
    }
    return destroy(mails, MOST_TRIES, context)
        .handle(
            (done, failure) -> {
              for (Mail mail : mails) {
                if (failure == null) {
                  response.destroyed(MailIds.of(mail.id()));
                } else {
                  response.notDestroyed(MailIds.of(mail.id()), SetError.of(failure));
                }
              }
              return null;
            });
  }

  /** Again where another client has moved or copied some meanwhile. */
  private static CompletionStage<Void> destroy(List<Mail> mails, int tries, CallContext context) {
    return new MailMover(context)
        .destroy(mails)
        .thenCompose(
            done ->
                context
                    .ports()
                    .mails()
                    .mails(context.account(), mails.stream().map(Mail::id).toList()))
        .thenCompose(
            left -> {
              if (left.mails().isEmpty()) {
                return CompletableFuture.completedStage(null);
              }
              return tries > 1
                  ? destroy(left.mails(), tries - 1, context)
                  : CompletableFuture.failedStage(
                      new Refusal(Refusal.Code.INUSE, "other clients move these mails about"));
            });
  }
}
