package dev.staffetta.jmap.blob;

import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.Answer;
import dev.staffetta.jmap.Arguments;
import dev.staffetta.jmap.CallContext;
import dev.staffetta.jmap.Capability;
import dev.staffetta.jmap.CoreCapability;
import dev.staffetta.jmap.GetCall;
import dev.staffetta.jmap.Json;
import dev.staffetta.jmap.Method;
import dev.staffetta.jmap.MethodError;
import dev.staffetta.jmap.SetError;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * {@code Blob/copy} (RFC 8620 6.3). A login has only one account, so an existing blob stays where
 * it is and keeps its id.
 */
final class BlobCopy implements Method {
  @Override
  public String name() {
    return "Blob/copy";
  }

  @Override
  public Capability capability() {
    return CoreCapability.CORE;
  }

  @Override
  public CompletionStage<Answer> answer(Arguments arguments, CallContext context) {
    arguments.checkAccount(context);
    if (!arguments.string("fromAccountId").equals(context.accountId())) {
      throw new MethodError("fromAccountNotFound", "there is no such account for you");
    }
    List<String> ids =
        arguments
            .optionalStrings("blobIds")
            .orElseThrow(() -> MethodError.invalidArgument("blobIds", "is missing"));
    GetCall.checkCount(ids.size(), context);
    ObjectNode copied = Json.object();
    ObjectNode notCopied = Json.object();
    CompletionStage<Void> all = CompletableFuture.completedStage(null);
    for (String id : ids) {
      all =
          all.thenCompose(before -> BlobStretches.open(context, id))
              .thenAccept(
                  blob ->
                      blob.ifPresentOrElse(
                          there -> copied.put(id, id),
                          () -> notCopied.set(id, SetError.notFound().json())));
    }
    return all.thenApply(
        done -> {
          ObjectNode json =
              Json.object()
                  .put("fromAccountId", context.accountId())
                  .put("accountId", context.accountId());
          json.set("copied", copied.isEmpty() ? NullNode.getInstance() : copied);
          json.set("notCopied", notCopied.isEmpty() ? NullNode.getInstance() : notCopied);
          return Answer.of(json);
        });
  }
}
