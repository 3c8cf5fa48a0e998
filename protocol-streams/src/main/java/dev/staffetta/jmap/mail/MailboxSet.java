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
   * @param change gives what the client does not know; fails with {@link SetErrorException} before
   *     it has done anything
   */
  private record Step(
      Function<FolderList, CompletionStage<ObjectNode>> change,
      Consumer<ObjectNode> done,
      Consumer<SetError> refused) {}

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
              // A tree may be given from its innermost mailbox on.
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

  /** So that a client may destroy a whole tree in one call. */
  private static List<String> innermostFirst(Set<String> ids, FolderList folders) {
    List<String> order = new ArrayList<>(ids);
    order.sort(
        Comparator.comparingInt(
                (String id) ->
                    MailboxEditor.find(id, folders).map(f -> f.name().length()).orElse(0))
            .reversed());
    return order;
  }

  /** Takes all steps, and those that were refused again as long as others made a difference. */
  private static CompletionStage<Void> run(List<Step> steps, int rounds, JmapCallContext context) {
    List<RefusedStep> refused = new ArrayList<>();
    CompletionStage<FolderList> now = folders(context);
    for (Step step : steps) {
      now = now.thenCompose(there -> take(step, there, refused, context));
    }
    return now.thenCompose(
        there -> {
          if (refused.size() == steps.size() || refused.isEmpty() || rounds == 1) {
            refused.forEach(one -> one.step().refused().accept(one.error()));
            return CompletableFuture.completedStage(null);
          }
          return run(refused.stream().map(RefusedStep::step).toList(), rounds - 1, context);
        });
  }

  /** The folders after it. */
  private static CompletionStage<FolderList> take(
      Step step, FolderList there, List<RefusedStep> refused, JmapCallContext context) {
    return EmailSet.each(() -> step.change().apply(there))
        .handle(
            (answer, failure) -> {
              if (failure == null) {
                step.done().accept(answer);
                return folders(context);
              }
              if (failure instanceof CompletionException wrapped
                  && wrapped.getCause() instanceof SetErrorException early) {
                refused.add(new RefusedStep(step, early.error()));
              } else {
                step.refused().accept(errorOf(failure));
              }
              return CompletableFuture.completedStage(there);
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
