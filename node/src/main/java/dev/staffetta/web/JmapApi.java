package dev.staffetta.web;

import dev.staffetta.web.page.MailPage;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.server.Route;

/** Combines the routes for account holders: JMAP (RFC 8620), login and webmail. */
final class JmapApi extends WebPath {
  private final Route[] routes;

  JmapApi(WebContext context) {
    super(context);
    PerAccount running =
        new PerAccount("maxConcurrentRequests", context.settings().jmap().maxConcurrentRequests());
    this.routes =
        Stream.of(
                new JmapRequests(context, running),
                new JmapUpload(context),
                new JmapDownload(context),
                new JmapEvents(context),
                new JmapSocket(context, running),
                new LoginPath(context),
                new MailPage(context))
            .map(WebPath::route)
            .toArray(Route[]::new);
  }

  @Override
  public Route route() {
    return concat(reject(), routes);
  }
}
