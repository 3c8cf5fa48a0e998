package dev.staffetta.jmap.submission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;
import dev.staffetta.imap.ImapObjectIds;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.jmap.MethodArguments;
import dev.staffetta.jmap.PatchObject;
import dev.staffetta.jmap.SetArguments;
import dev.staffetta.jmap.SetError;
import dev.staffetta.jmap.SetResponse;
import dev.staffetta.jmap.mail.JmapMailIds;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.Rights;
import dev.staffetta.ports.EmailIndex.Email;
import dev.staffetta.ports.accountdata.AccountDataStore.Change;
import dev.staffetta.smtp.submission.DirectSubmission.SubmissionRejectedException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/** {@code EmailSubmission/set} (RFC 8621 7.5): sends email and cancels pending submissions. */
final class SubmissionSet implements JmapMethod {
  /** The properties that a client sets on a new submission, apart from the optional envelope. */
  private static final List<String> SETTABLE_PROPERTIES = List.of("identityId", "emailId");

  /**
   * A message that is held for at most this long, as for "undo send", looks sent to its author. So
   * it counts against the sending limits at once, while they can still be told.
   */
  private static final Duration MAX_UNDO_PERIOD = Duration.ofMinutes(3);

  /** The only valid update. */
  private static final ObjectNode CANCEL_PATCH = JmapJson.object().put("undoStatus", "canceled");

  @Override
  public String name() {
    return "EmailSubmission/set";
  }

  @Override
  public JmapCapability capability() {
    return SubmissionCapability.SUBMISSION;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    SetArguments call = SetArguments.read(arguments, context);
    // Validate these before anything is sent: a client that gets an error will retry the whole
    // call.
    OnSuccess onSuccess =
        new OnSuccess(
            arguments.optionalObject("onSuccessUpdateEmail").orElseGet(JmapJson::object),
            arguments.optionalStrings("onSuccessDestroyEmail").orElse(List.of()));
    SetResponse response = new SetResponse(context);
    // The email id of each submission that was created, updated or destroyed.
    Map<String, String> emailIds = new HashMap<>();
    // At most once for a call, since it reads all aliases of the domain.
    Supplier<CompletionStage<SenderIdentities>> withAllTeams =
        Suppliers.memoize(() -> identitiesWithAllTeams(context));
    return SubmissionGet.log(context)
        .thenCombine(
            SenderIdentities.of(context),
            (before, identities) -> {
              call.checkState(before.state());
              CompletionStage<Void> all = CompletableFuture.completedStage(null);
              for (Map.Entry<String, ObjectNode> each : call.create().entrySet()) {
                all =
                    all.thenCompose(
                        done ->
                            identitiesFor(each.getValue(), identities, withAllTeams, context)
                                .thenCompose(current -> create(each.getValue(), current, context))
                                .thenCompose(
                                    submission ->
                                        fileCopy(
                                            "#" + each.getKey(), submission, onSuccess, context))
                                .handle(
                                    (submission, failure) -> {
                                      if (failure != null) {
                                        response.notCreated(each.getKey(), error(failure));
                                        return null;
                                      }
                                      String mail = submission.path("emailId").asText();
                                      emailIds.put("#" + each.getKey(), mail);
                                      emailIds.put(submission.path("id").asText(), mail);
                                      response.created(
                                          each.getKey(), serverSetProperties(submission));
                                      return null;
                                    }));
              }
              for (Map.Entry<String, ObjectNode> each : call.update().entrySet()) {
                all =
                    all.thenCompose(
                        done ->
                            update(each.getKey(), each.getValue(), emailIds, response, context));
              }
              for (String id : call.destroy()) {
                all = all.thenCompose(done -> destroy(id, emailIds, response, context));
              }
              // A client that gets an error would send its messages again.
              return all.thenCompose(
                      done -> SubmissionGet.log(context).exceptionally(failure -> before))
                  .thenApply(
                      after ->
                          new JmapMethodResult(
                              response.json(before.state(), after.state()),
                              implicitCalls(onSuccess, emailIds, context)));
            })
        .thenCompose(result -> result);
  }

  /**
   * The changes to make to emails whose submissions succeed.
   *
   * @param update patches by submission id
   * @param destroy submission ids
   */
  private record OnSuccess(ObjectNode update, List<String> destroy) {}

  /** Files a team's sent email into its Sent folder, unless the client files it itself. */
  private static CompletionStage<ObjectNode> fileCopy(
      String reference, ObjectNode submission, OnSuccess onSuccess, JmapCallContext context) {
    boolean willBeDestroyed = onSuccess.destroy().contains(reference);
    boolean willBeFiled =
        !willBeDestroyed
            && context.access().accountRights().has(Rights.INSERT)
            && onSuccess.update().path(reference).properties().stream()
                .anyMatch(change -> change.getKey().startsWith("mailboxIds"));
    return willBeFiled || SubmissionLog.isPending(submission)
        ? CompletableFuture.completedStage(submission)
        : TeamSubmission.fileCopy(
                context.unrestrictedPorts().afterSending(),
                context.account(),
                submission,
                willBeDestroyed)
            .thenApply(filed -> submission);
  }

  /** The server-set properties to return for a new submission. */
  private static ObjectNode serverSetProperties(ObjectNode submission) {
    return submission
        .deepCopy()
        .remove(SETTABLE_PROPERTIES)
        .without(
            List.of(
                TeamSubmission.SENT_BY,
                SubmissionScheduler.AUTHORITY,
                SubmissionScheduler.COUNTED_RECIPIENTS));
  }

  /** An identity that is not listed may be that of a team whose partition has no quorum. */
  private static CompletionStage<SenderIdentities> identitiesFor(
      ObjectNode creation,
      SenderIdentities identities,
      Supplier<CompletionStage<SenderIdentities>> withAllTeams,
      JmapCallContext context) {
    String id = context.created().resolveOrKeep(creation.path("identityId").asText());
    return identities.all().containsKey(id)
        ? CompletableFuture.completedStage(identities)
        : withAllTeams.get();
  }

  private static CompletionStage<SenderIdentities> identitiesWithAllTeams(JmapCallContext context) {
    return context
        .ports()
        .sharing()
        .sharedWith(context.user(), owner -> true)
        .thenCompose(allAreAvailable -> SenderIdentities.of(context));
  }

  private static CompletionStage<ObjectNode> create(
      ObjectNode creation, SenderIdentities identities, JmapCallContext context) {
    try {
      requireNothingElse(creation);
      ObjectNode identity = SubmissionRequest.identity(creation, identities, context);
      String emailId = context.created().resolveOrKeep(creation.path("emailId").asText());
      ContentId content = JmapMailIds.parseEmailId(emailId).orElseThrow(SubmissionSet::noSuchEmail);
      return context
          .ports()
          .mails()
          .emails(context.account(), List.of(content))
          .thenCompose(
              found -> {
                Email mail =
                    found.mails().stream().findFirst().orElseThrow(SubmissionSet::noSuchEmail);
                return context
                    .ports()
                    .contents()
                    .summaries(context.account(), List.of(content))
                    .thenCompose(
                        summaries -> {
                          Instant now =
                              Instant.now()
                                  .minus(context.ports().accountData().clockLead())
                                  .truncatedTo(ChronoUnit.SECONDS);
                          SubmissionRequest submission =
                              SubmissionRequest.read(
                                  creation, identity, summaries.get(0).envelope(), now);
                          ObjectNode json =
                              JmapJson.object()
                                  .put("id", "S" + ContentId.random())
                                  .put("identityId", identity.path("id").asText())
                                  .put("emailId", emailId)
                                  .put("threadId", ImapObjectIds.ofThread(mail.thread()))
                                  .put("sendAt", submission.sendAt().toString());
                          json.set("envelope", submission.envelope());
                          json.putArray("dsnBlobIds");
                          json.putArray("mdnBlobIds");
                          TeamSubmission.sign(json, context);
                          return submission.sendAt().isAfter(now)
                              ? hold(submission, json, summaries.get(0).size(), now, context)
                              : send(json, context);
                        });
              });
    } catch (SubmissionRequest.InvalidSubmissionException e) {
      return CompletableFuture.failedStage(e);
    }
  }

  /**
   * Rejects other properties: a client that sets {@code sendAt}, for example, must not have its
   * email sent at once.
   */
  private static void requireNothingElse(ObjectNode creation) {
    List<String> others =
        names(creation).stream()
            .filter(name -> creation.hasNonNull(name))
            .filter(name -> !SETTABLE_PROPERTIES.contains(name) && !name.equals("envelope"))
            .toList();
    if (!others.isEmpty()) {
      throw new SubmissionRequest.InvalidSubmissionException(
          SetError.invalidProperties("this property cannot be set by the client", others));
    }
  }

  private static SubmissionRequest.InvalidSubmissionException noSuchEmail() {
    return new SubmissionRequest.InvalidSubmissionException(
        SetError.invalidProperties("no such email", List.of("emailId")));
  }

  private static CompletionStage<ObjectNode> send(ObjectNode submission, JmapCallContext context) {
    return SubmissionScheduler.send(context.ports(), context.account(), submission)
        .thenCompose(
            sent -> {
              submission.put("undoStatus", "final");
              submission.set(
                  "deliveryStatus",
                  SubmissionScheduler.deliveryStatus(submission, "250 2.0.0 accepted"));
              // The email has been sent, so report success even if recording it fails.
              return store(
                      submission,
                      Optional.empty(),
                      context.account(),
                      context.ports().afterSending())
                  .exceptionally(failure -> submission);
            });
  }

  private static CompletionStage<ObjectNode> hold(
      SubmissionRequest submission,
      ObjectNode json,
      long size,
      Instant now,
      JmapCallContext context) {
    json.put("undoStatus", "pending").putNull("deliveryStatus");
    json.set(SubmissionScheduler.AUTHORITY, context.authority().outlivingCredential().toJson());
    int recipients = submission.to().size();
    boolean countsNow = !submission.sendAt().isAfter(now.plus(MAX_UNDO_PERIOD));
    if (countsNow) {
      json.put(SubmissionScheduler.COUNTED_RECIPIENTS, recipients);
    }
    return TeamSubmission.submitter(context.ports(), json)
        .thenCompose(
            submitter ->
                submitter.check(
                    context.account(),
                    submission.sender(),
                    submission.to(),
                    size,
                    new AtomicInteger(countsNow ? 0 : recipients)))
        .thenCompose(
            checked -> SubmissionScheduler.renewContent(context.ports(), context.account(), json))
        .thenCompose(
            held ->
                store(
                    json,
                    Optional.of(
                        SubmissionScheduler.nextCheckTime(
                            context.ports(), context.account(), submission.sendAt(), now)),
                    context.account(),
                    context.ports()));
  }

  private static CompletionStage<ObjectNode> store(
      ObjectNode submission, Optional<Instant> due, AccountId account, JmapPorts ports) {
    return ports
        .accountData()
        .change(
            account,
            SubmissionLog.CODEC,
            log -> {
              if (due.isPresent() && !log.hasRoomFor(submission)) {
                throw new SubmissionRequest.InvalidSubmissionException(
                    new SetError(
                        "rateLimit", "too many messages are already scheduled for sending"));
              }
              log.put(submission);
              return new Change<>(Optional.of(log), due, submission);
            });
  }

  /** Updates a submission; the only allowed change is to cancel it. */
  private static CompletionStage<Void> update(
      String id,
      ObjectNode patch,
      Map<String, String> emailIds,
      SetResponse response,
      JmapCallContext context) {
    return change(
            context,
            log -> {
              ObjectNode stored =
                  TeamSubmission.requireChangeable(
                      log.find(id).orElseThrow(SubmissionSet::notFound), context);
              // A bare cancel is not treated as unchanged, so cancelling twice fails.
              ObjectNode changes =
                  patch.equals(CANCEL_PATCH) ? patch : PatchObject.withoutUnchanged(stored, patch);
              if (changes.isEmpty()) {
                return stored;
              }
              if (!changes.equals(CANCEL_PATCH)) {
                throw new SubmissionRequest.InvalidSubmissionException(
                    SetError.invalidProperties(
                        "only undoStatus can be changed, and only to canceled", names(changes)));
              }
              if (!SubmissionLog.isPending(stored)) {
                throw new SubmissionRequest.InvalidSubmissionException(
                    new SetError("cannotUnsend", "the message has already been sent"));
              }
              log.put(stored.deepCopy().put("undoStatus", "canceled"));
              return stored;
            })
        .handle(
            (submission, failure) -> {
              if (failure == null) {
                emailIds.put(id, submission.path("emailId").asText());
                response.updated(id);
              } else {
                response.notUpdated(id, error(failure));
              }
              return null;
            });
  }

  private static List<String> names(ObjectNode object) {
    return object.properties().stream().map(Map.Entry::getKey).toList();
  }

  /**
   * Destroys a submission. A pending one is refused: it would still be sent (RFC 8621 7.5) and
   * could no longer be cancelled.
   */
  private static CompletionStage<Void> destroy(
      String id, Map<String, String> emailIds, SetResponse response, JmapCallContext context) {
    return change(
            context,
            log -> {
              ObjectNode stored =
                  TeamSubmission.requireChangeable(
                      log.find(id).orElseThrow(SubmissionSet::notFound), context);
              if (SubmissionLog.isUnsent(stored)) {
                throw new SubmissionRequest.InvalidSubmissionException(
                    new SetError("forbidden", "the submission is pending; cancel it first"));
              }
              log.remove(id);
              return stored;
            })
        .handle(
            (submission, failure) -> {
              if (failure == null) {
                emailIds.put(id, submission.path("emailId").asText());
                response.destroyed(id);
              } else {
                response.notDestroyed(id, error(failure));
              }
              return null;
            });
  }

  private static SubmissionRequest.InvalidSubmissionException notFound() {
    return new SubmissionRequest.InvalidSubmissionException(SetError.notFound());
  }

  private static CompletionStage<ObjectNode> change(
      JmapCallContext context, Function<SubmissionLog, ObjectNode> change) {
    return context
        .ports()
        .accountData()
        .change(context.account(), SubmissionLog.CODEC, log -> Change.to(log, change.apply(log)));
  }

  private static SetError error(Throwable failure) {
    for (Throwable t = failure; t != null; t = t.getCause()) {
      if (t instanceof SubmissionRequest.InvalidSubmissionException invalid) {
        return invalid.error();
      }
      if (t instanceof SubmissionRejectedException rejected) {
        return error(rejected);
      }
    }
    return SetError.of(failure);
  }

  private static SetError error(SubmissionRejectedException rejected) {
    ObjectNode details = JmapJson.object();
    switch (rejected.reason()) {
      case RECIPIENTS -> details.set("invalidRecipients", JmapJson.strings(rejected.recipients()));
      case TOO_MANY_RECIPIENTS -> details.put("maxRecipients", rejected.limit());
      case TOO_LARGE -> details.put("maxSize", rejected.limit());
      case SENDER, AUTHOR -> {}
    }
    return new SetError(
        switch (rejected.reason()) {
          case SENDER -> "forbiddenMailFrom";
          case AUTHOR -> "forbiddenFrom";
          case RECIPIENTS -> "invalidRecipients";
          case TOO_MANY_RECIPIENTS -> "tooManyRecipients";
          case TOO_LARGE -> "tooLarge";
        },
        rejected.getMessage(),
        details);
  }

  /**
   * The implicit {@code Email/set} call for the emails of the successful submissions. It outlives
   * the login, since a sent message that stays in Drafts invites sending it again.
   */
  private static List<JmapMethodResult.ImplicitCall> implicitCalls(
      OnSuccess onSuccess, Map<String, String> emailIds, JmapCallContext context) {
    ObjectNode update = JmapJson.object();
    for (Map.Entry<String, JsonNode> each : onSuccess.update().properties()) {
      Optional.ofNullable(emailIds.get(each.getKey()))
          .ifPresent(mail -> update.set(mail, each.getValue()));
    }
    ArrayNode destroy = JmapJson.array();
    for (String id : onSuccess.destroy()) {
      Optional.ofNullable(emailIds.get(id)).ifPresent(destroy::add);
    }
    if (update.isEmpty() && destroy.isEmpty()) {
      return List.of();
    }
    ObjectNode set = JmapJson.object().put("accountId", context.accountId());
    set.set("update", update);
    set.set("destroy", destroy);
    return List.of(new JmapMethodResult.ImplicitCall("Email/set", set).in(context.afterSending()));
  }
}
