package dev.staffetta.node;

import dev.staffetta.config.Service;
import dev.staffetta.config.Settings;
import dev.staffetta.imap.ImapPorts;
import dev.staffetta.imap.ImapProtocol;
import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.journal.StoreExtension;
import dev.staffetta.listen.ProtocolFactory;
import dev.staffetta.listen.SessionFactory;
import dev.staffetta.managesieve.ManageSieveProtocol;
import dev.staffetta.metrics.MeasuredAccounts;
import dev.staffetta.metrics.MeasuredDeliveries;
import dev.staffetta.metrics.SmtpReplies;
import dev.staffetta.pop3.Pop3Protocol;
import dev.staffetta.ports.Accounts;
import dev.staffetta.ports.Deliveries;
import dev.staffetta.ports.MailProtocol;
import dev.staffetta.setup.FrontDesk;
import dev.staffetta.smtp.SmtpRole;
import dev.staffetta.smtp.SmtpService;
import dev.staffetta.smtp.session.SmtpProtocol;
import dev.staffetta.system.MailSystem;
import dev.staffetta.web.PushKey;
import dev.staffetta.web.WebContext;
import dev.staffetta.web.WebLogins;
import dev.staffetta.web.WebService;
import dev.staffetta.wire.Connection;
import dev.staffetta.wire.Protocol;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SystemMaterializer;
import org.apache.pekko.util.ByteString;

/** Creates the session factory of each service, all over one mail system. */
final class Protocols {
  private Protocols() {}

  /**
   * A factory a service.
   *
   * @param hostName in greetings and trace fields
   * @param meters where is counted what they do
   */
  static Map<Service, SessionFactory> of(
      Settings settings,
      String hostName,
      MailSystem mail,
      FrontDesk desk,
      ActorSystem<?> system,
      MeterRegistry meters) {
    Materializer materializer = SystemMaterializer.get(system).materializer();
    ProtocolFactory receive = smtp(SmtpRole.RECEIVE, settings, hostName, mail, "smtp", meters);
    ProtocolFactory submission =
        smtp(SmtpRole.SUBMISSION, settings, hostName, mail, "submission", meters);
    Accounts pop3Accounts = new MeasuredAccounts(mail.accounts(MailProtocol.POP3), "pop3", meters);
    ProtocolFactory pop3 =
        factory(
            "-ERR [SYS/TEMP] no more connections now, try again later\r\n",
            connection ->
                new Pop3Protocol(settings.pop3(), pop3Accounts, mail.mailboxes(), mail.contents()));
    ImapPorts imapPorts =
        new ImapPorts(
            new MeasuredAccounts(mail.accounts(MailProtocol.IMAP), "imap", meters),
            mail.folders(),
            mail.directory(),
            mail.notes(),
            mail.mailboxes(),
            mail.mails(),
            mail.contents(),
            mail.spool());
    ProtocolFactory imap =
        factory(
            "* BYE [UNAVAILABLE] no more connections now, try again later\r\n",
            connection -> new ImapProtocol(settings.imap(), imapPorts, materializer));
    // Whoever may read mail by IMAP may sort it.
    Accounts sieveAccounts =
        new MeasuredAccounts(mail.accounts(MailProtocol.IMAP), "sieve", meters);
    ProtocolFactory sieve =
        factory(
            "BYE (TRYLATER) \"no more connections now, try again later\"\r\n",
            connection -> new ManageSieveProtocol(settings.imap(), sieveAccounts, mail.scripts()));
    WebContext web = web(settings, mail, desk, system, meters);
    Map<Service, SessionFactory> all = new EnumMap<>(Service.class);
    for (Service service : Service.values()) {
      all.put(
          service,
          switch (service) {
            case SMTP -> receive;
            case SUBMISSION, SUBMISSIONS -> submission;
            case POP3, POP3S -> pop3;
            case IMAP, IMAPS -> imap;
            case SIEVE -> sieve;
            case WEB, HTTP -> WebService.of(service, web);
          });
    }
    return all;
  }

  private static WebContext web(
      Settings settings,
      MailSystem mail,
      FrontDesk desk,
      ActorSystem<?> system,
      MeterRegistry meters) {
    Accounts accounts = new MeasuredAccounts(mail.accounts(MailProtocol.JMAP), "web", meters);
    Deliveries deliveries = new MeasuredDeliveries(mail.deliveries(), "web", meters);
    JmapPorts ports =
        new JmapPorts(
            accounts,
            mail.folders(),
            mail.directory(),
            mail.mailboxes(),
            mail.mails(),
            mail.contents(),
            mail.spool(),
            deliveries,
            MailWithoutSmtp.of(settings, mail, accounts, deliveries, system),
            mail.notes(),
            mail.scripts(),
            mail.absence(),
            Materializer.matFromSystem(system),
            StoreExtension.of(system).store().recoveryEpoch());
    return new WebContext(
        system,
        settings,
        ports,
        new WebLogins(system, accounts, mail.pageLogins()),
        new WebContext.Access(mail.pageLogins(), mail.appPasswords(), mail.secondFactors()),
        desk,
        PushKey.of(system, mail.papers()));
  }

  private static ProtocolFactory smtp(
      SmtpRole role,
      Settings settings,
      String hostName,
      MailSystem mail,
      String name,
      MeterRegistry meters) {
    SmtpService service =
        new SmtpService(
            role,
            hostName,
            settings.smtp(),
            new MeasuredAccounts(mail.accounts(MailProtocol.SMTP), name, meters),
            new MeasuredDeliveries(mail.deliveries(), name, meters),
            mail.spool(),
            mail.directory(),
            mail.signatures(),
            mail.examiner());
    SmtpReplies replies = new SmtpReplies(name, meters);
    return factory(
        "421 4.7.0 " + hostName + " no more connections now, try again later\r\n",
        connection -> new SmtpProtocol(service, replies::count));
  }

  private static ProtocolFactory factory(
      String tooMany, Function<Connection, Protocol<?, ?, ?, ?, ?>> open) {
    ByteString refusal = ByteString.fromString(tooMany);
    return new ProtocolFactory() {
      @Override
      public Protocol<?, ?, ?, ?, ?> open(Connection connection) {
        return open.apply(connection);
      }

      @Override
      public ByteString tooManyConnections() {
        return refusal;
      }
    };
  }
}
