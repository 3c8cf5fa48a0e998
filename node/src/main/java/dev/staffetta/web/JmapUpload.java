package dev.staffetta.web;

import dev.staffetta.jmap.Ids;
import dev.staffetta.jmap.Json;
import dev.staffetta.jmap.Uploads;
import dev.staffetta.ports.AccountId;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RequestEntity;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * {@code /jmap/upload/ACCOUNT}: accepts a file that a later request adds to a message (RFC 8620
 * 6.1).
 */
final class JmapUpload extends JmapPath {
  private final PerAccount running;

  JmapUpload(WebContext context) {
    super(context);
    this.running =
        new PerAccount("maxConcurrentUpload", context.settings().jmap().maxConcurrentUploads());
  }

  @Override
  public Route route() {
    return pathPrefix("jmap", () -> pathPrefix("upload", () -> path(this::upload)));
  }

  private Route upload(String accountId) {
    return post(
        () ->
            loggedIn(
                login ->
                    inAccount(
                        accountId,
                        login,
                        () ->
                            extractRequestEntity(
                                entity ->
                                    answered(
                                        () ->
                                            running.run(
                                                login.account(),
                                                () -> take(login.account(), entity)))))));
  }

  private CompletionStage<HttpResponse> take(AccountId account, RequestEntity entity) {
    long most = context().settings().jmap().maxUploadSizeInBytes();
    Source<ByteString, ?> bytes =
        entity.getDataBytes().completionTimeout(JmapReplies.longest(most, context()));
    CompletionStage<Uploads.Upload> taken =
        entity.getContentLengthOption().orElse(0) > most
            ? context().uploads().refuse(bytes)
            : context().uploads().keep(account, bytes);
    return taken.thenApply(
        upload ->
            JmapReplies.json(
                StatusCodes.CREATED,
                Json.object()
                    .put("accountId", Ids.of(account))
                    .put("blobId", upload.blobId())
                    .put("type", entity.getContentType().toString())
                    .put("size", upload.size())));
  }
}
