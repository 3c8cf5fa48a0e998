package dev.staffetta.jmap.blob;

import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.CoreCapability;
import dev.staffetta.jmap.GetArguments;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.JmapMethodException;
import dev.staffetta.jmap.JmapMethodResult;
import dev.staffetta.jmap.MethodArguments;
import dev.staffetta.jmap.SetError;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * {@code Blob/copy} (RFC 8620 6.3). A login has only one account, so an existing blob stays where
 * it is and keeps its id.
 */
final class BlobCopy implements JmapMethod {
  @Override
  public String name() {
    return "Blob/copy";
  }

  @Override
  public JmapCapability capability() {
    return CoreCapability.CORE;
  }

  @Override
  public CompletionStage<JmapMethodResult> invoke(
      MethodArguments arguments, JmapCallContext context) {
    arguments.checkAccount(context);
    if (!arguments.string("fromAccountId").equals(context.accountId())) {
      throw new JmapMethodException("fromAccountNotFound", "no such account for this user");
    }
    List<String> ids =
        arguments
            .optionalStrings("blobIds")
            .orElseThrow(() -> JmapMethodException.invalidArgument("blobIds", "is missing"));
    GetArguments.checkCount(ids.size(), context);
    ObjectNode copied = JmapJson.object();
    ObjectNode notCopied = JmapJson.object();
    CompletionStage<Void> all = CompletableFuture.completedStage(null);
    for (String id : ids) {
      all =
          all.thenCompose(before -> BlobSlicer.open(context, id))
              .thenAccept(
                  blob ->
                      blob.ifPresentOrElse(
                          there -> copied.put(id, id),
                          () -> notCopied.set(id, SetError.notFound().json())));
    }
    return all.thenApply(
        done -> {
          ObjectNode json =
              JmapJson.object()
                  .put("fromAccountId", context.accountId())
                  .put("accountId", context.accountId());
          json.set("copied", copied.isEmpty() ? NullNode.getInstance() : copied);
          json.set("notCopied", notCopied.isEmpty() ? NullNode.getInstance() : notCopied);
          return JmapMethodResult.of(json);
        });
  }
}
