package dev.staffetta.web;

import dev.staffetta.config.Settings;
import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.jmap.SessionObject;
import dev.staffetta.jmap.Uploads;
import dev.staffetta.jmap.push.VapidKey;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.AppPasswords;
import dev.staffetta.ports.PageLogins;
import dev.staffetta.ports.SecondFactors;
import dev.staffetta.setup.FrontDesk;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The node's services that the web routes use.
 *
 * @param ports to the mail
 * @param logins who is logged in
 * @param access what opens accounts
 * @param feeds what changes in accounts
 * @param uploads takes what clients upload
 * @param desk for those who do not know the cluster yet
 * @param pushKey names the cluster to push services
 */
public record WebContext(
    ActorSystem<?> system,
    Settings settings,
    JmapPorts ports,
    WebLogins logins,
    Access access,
    Feeds feeds,
    Uploads uploads,
    FrontDesk desk,
    PushKey pushKey) {
  /** With feeds and a count of uploads of its own. */
  public WebContext(
      ActorSystem<?> system,
      Settings settings,
      JmapPorts ports,
      WebLogins logins,
      Access access,
      FrontDesk desk,
      PushKey pushKey) {
    this(
        system,
        settings,
        ports,
        logins,
        access,
        new Feeds(ports),
        new Uploads(settings.jmap(), ports),
        desk,
        pushKey);
  }

  /** What a client learns first. */
  SessionObject session(AccountId account) {
    return SessionObject.of(account, settings.jmap(), pushKey.get().map(VapidKey::publicKey));
  }

  /** What opens accounts, besides their passwords. */
  public record Access(PageLogins pages, AppPasswords appPasswords, SecondFactors secondFactors) {}
}
