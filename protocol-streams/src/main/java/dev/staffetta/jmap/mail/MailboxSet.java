package dev.staffetta.jmap.mail;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import dev.staffetta.jmap.SetArguments;
import dev.staffetta.jmap.SetError;
import dev.staffetta.jmap.SetErrorException;
import dev.staffetta.jmap.SetResponse;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.EmailIndex.FolderList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * {@code Mailbox/set} (RFC 8621 2.5). Each step sees the result of the previous one. Clients need
 * not order their changes: a rejected change is retried after the others, so only the combined
 * result has to be valid (RFC 8620 5.3).
 */
final class MailboxSet implements JmapMethod {
  /**
   * A change to one mailbox.
   *
   * @param change returns the properties that the client does not know; a {@link SetErrorException}
   *     means that nothing was changed
   */
  private record Step(
      Function<FolderList, CompletionStage<ObjectNode>> change,
      Consumer<ObjectNode> onSuccess,
      Consumer<SetError> onFailure) {}

  private record RefusedStep(Step step, SetError error) {}

  @Override
  public String name() {
    return "Mailbox/set";
  }

  @Override
  public JmapCapability capability() {
    return MailCapability.MAIL;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    SetArguments call = SetArguments.read(arguments, context);
    boolean removesMails = arguments.bool("onDestroyRemoveEmails", false);
    return folders(context)
        .thenCompose(
            before -> {
              call.checkState(before.state());
              SetResponse response = new SetResponse(context);
              // Allow one round per level, because a client may list a tree innermost first.
              int rounds = context.settings().maxMailboxDepth() + 1;
              return run(steps(call, removesMails, before, response, context), rounds, context)
                  .thenCompose(done -> folders(context))
                  .thenApply(
                      after -> JmapMethodResult.of(response.json(before.state(), after.state())));
            });
  }

  private static CompletionStage<FolderList> folders(JmapCallContext context) {
    return context.ports().mails().folders(context.account());
  }

  private static List<Step> steps(
      SetArguments call,
      boolean removesMails,
      FolderList before,
      SetResponse response,
      JmapCallContext context) {
    MailboxEditor editor = new MailboxEditor(context, call);
    List<Step> steps = new ArrayList<>();
    call.create()
        .forEach(
            (creationId, properties) ->
                steps.add(
                    new Step(
                        now -> editor.create(properties, now),
                        created -> response.created(creationId, created),
                        error -> response.notCreated(creationId, error))));
    call.update()
        .forEach(
            (id, patch) ->
                steps.add(
                    new Step(
                        now -> editor.update(id, patch, now),
                        changed -> {
                          if (changed.isEmpty()) {
                            response.updated(id);
                          } else {
                            response.updated(id, changed);
                          }
                        },
                        error -> response.notUpdated(id, error))));
    for (String id : innermostFirst(call.destroy(), before)) {
      steps.add(
          new Step(
              now -> editor.destroy(id, removesMails, now),
              nothing -> response.destroyed(id),
              error -> response.notDestroyed(id, error)));
    }
    return steps;
  }

  /** Orders children before parents, so that a client can destroy a whole tree in one call. */
  private static List<String> innermostFirst(Set<String> ids, FolderList folders) {
    List<String> order = new ArrayList<>(ids);
    order.sort(
        Comparator.comparingInt(
                (String id) ->
                    MailboxEditor.find(id, folders).map(f -> f.name().length()).orElse(0))
            .reversed());
    return order;
  }

  /** Runs all steps, and retries the refused ones as long as some other step succeeds. */
  private static CompletionStage<Void> run(List<Step> steps, int rounds, JmapCallContext context) {
    List<RefusedStep> refused = new ArrayList<>();
    CompletionStage<FolderList> now = folders(context);
    for (Step step : steps) {
      now = now.thenCompose(folderList -> runStep(step, folderList, refused, context));
    }
    return now.thenCompose(
        folderList -> {
          if (refused.size() == steps.size() || refused.isEmpty() || rounds == 1) {
            refused.forEach(
                refusedStep -> refusedStep.step().onFailure().accept(refusedStep.error()));
            return CompletableFuture.completedStage(null);
          }
          return run(refused.stream().map(RefusedStep::step).toList(), rounds - 1, context);
        });
  }

  /** Runs one step and returns the resulting folder list. */
  private static CompletionStage<FolderList> runStep(
      Step step, FolderList folderList, List<RefusedStep> refused, JmapCallContext context) {
    return EmailSet.each(() -> step.change().apply(folderList))
        .handle(
            (result, failure) -> {
              if (failure == null) {
                step.onSuccess().accept(result);
                return folders(context);
              }
              if (failure instanceof CompletionException wrapped
                  && wrapped.getCause() instanceof SetErrorException rejected) {
                refused.add(new RefusedStep(step, rejected.error()));
              } else {
                step.onFailure().accept(errorOf(failure));
              }
              return CompletableFuture.completedStage(folderList);
            })
        .thenCompose(next -> next);
  }

  private static SetError errorOf(Throwable failure) {
    Refusal refusal = Refusal.of(failure);
    return switch (refusal.code()) {
      case CANNOT -> SetError.invalidProperties(refusal.getMessage(), List.of("name"));
      case LIMIT -> new SetError("overQuota", refusal.getMessage());
      default -> SetError.of(failure);
    };
  }
}
