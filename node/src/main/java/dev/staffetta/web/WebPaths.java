package dev.staffetta.web;

import dev.staffetta.config.Service;
import dev.staffetta.web.discovery.AppleProfile;
import dev.staffetta.web.discovery.ChallengeAnswer;
import dev.staffetta.web.discovery.MtaStsFile;
import dev.staffetta.web.discovery.NewNodePath;
import dev.staffetta.web.discovery.OutlookSettings;
import dev.staffetta.web.discovery.ThunderbirdSettings;
import java.util.List;

/** All routes that the listeners serve, in matching order. */
final class WebPaths {
  private WebPaths() {}

  static List<WebPath> of(Service service, WebContext context) {
    return service == Service.WEB ? secured(context) : plain(context);
  }

  /** By HTTPS. */
  private static List<WebPath> secured(WebContext context) {
    return List.of(
        new JmapSession(context),
        new JmapApi(context),
        new MtaStsFile(context),
        new ThunderbirdSettings(context),
        new OutlookSettings(context),
        new AppleProfile(context),
        new NewNodePath(context));
  }

  /** Without TLS: nothing that anybody logs in for. */
  private static List<WebPath> plain(WebContext context) {
    return List.of(
        new ChallengeAnswer(context), new ThunderbirdSettings(context), new ToHttps(context));
  }
}
