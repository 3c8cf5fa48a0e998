package dev.staffetta.web;

import dev.staffetta.migrate.Frame;
import dev.staffetta.migrate.archive.ZipExport;
import dev.staffetta.model.AccountId;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Source;

/** {@code /jmap/export/ACCOUNT}: the account's own mail, contacts and calendars as a ZIP file. */
final class MailExportRoute extends JmapRoute {
  private final AccountConcurrencyLimiter running =
      new AccountConcurrencyLimiter("maxConcurrentExports", 2);

  MailExportRoute(WebContext context) {
    super(context);
  }

  @Override
  public Route route() {
    return pathPrefix(
        "jmap", () -> pathPrefix("export", () -> path(account -> get(() -> export(account)))));
  }

  private Route export(String accountId) {
    return authenticated(
        login ->
            inAccount(
                accountId,
                login,
                () ->
                    respondOrProblem(
                        () ->
                            portsOf(login).export().thenApply(frames -> response(login, frames)))));
  }

  private HttpResponse response(WebLogin login, Source<Frame, NotUsed> frames) {
    AccountId account = login.account();
    running.acquire(account, login.memory());
    return HttpResponse.create()
        .withEntity(
            HttpEntities.createChunked(
                MediaTypes.APPLICATION_ZIP.toContentType(), ZipExport.of(frames)))
        .addHeader(
            RawHeader.create(
                "Content-Disposition", JmapDownloadRoute.disposition(account.address() + ".zip")))
        .addHeader(RawHeader.create("X-Content-Type-Options", "nosniff"))
        .addHeader(RawHeader.create("Cross-Origin-Resource-Policy", "same-origin"))
        .addHeader(RawHeader.create("Cache-Control", "no-store"));
  }
}
