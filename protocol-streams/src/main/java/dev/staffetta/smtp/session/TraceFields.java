package dev.staffetta.smtp.session;

import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.InboundChecker;
import dev.staffetta.smtp.grammar.SmtpCommand;
import dev.staffetta.smtp.grammar.SmtpPathSyntax;
import dev.staffetta.smtp.message.DefaultHeaderFields;
import dev.staffetta.smtp.message.ServerHeaderFormatter;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * The header fields that this server adds: trace fields (RFC 5321 4.4) and, on submission, missing
 * fields (RFC 6409 8.2, 8.3).
 *
 * <p>Return-Path is added here because most deliveries are final; it is omitted when a message is
 * relayed.
 *
 * @param id names the message in this server's log; an Atom, unique while the server runs
 */
record TraceFields(SmtpListenerOptions rules, SmtpState state, String id, Instant now) {
  /** The fields of the message that this turn begins. */
  static TraceFields of(SmtpStepBuilder turn) {
    SmtpState state = turn.state();
    String connection = state.connection().id().replaceAll("[^A-Za-z0-9-]", "-");
    return new TraceFields(turn.rules(), state, connection + "-" + state.messages(), turn.now());
  }

  /** Return-Path, then Received. */
  ByteString fields(SmtpTransaction transaction) {
    StringBuilder text = new StringBuilder();
    text.append(ServerHeaderFormatter.returnPath(transaction.sender()));
    text.append("Received: from ")
        .append(state.hello().map(SmtpCommand.Hello::client).orElse("unknown"))
        .append(tcpInfo())
        .append("\r\n\tby ")
        .append(rules.hostName())
        .append(" with ")
        .append(with(transaction))
        .append(" id ")
        .append(id);
    MailAddress recipient = transaction.recipients().get(0);
    if (transaction.recipients().size() == 1 && SmtpPathSyntax.isAscii(recipient.localPart())) {
      // With more, a blind copy would be told (RFC 5321 4.4, 7.2). And a name that is not ASCII
      // would keep the message from servers without SMTPUTF8, to which it may be forwarded.
      text.append("\r\n\tfor <").append(SmtpPathSyntax.mailbox(recipient)).append('>');
    }
    text.append(";\r\n\t").append(ServerHeaderFormatter.date(now)).append("\r\n");
    return ByteString.fromString(text.toString(), StandardCharsets.UTF_8);
  }

  /** How the message comes in. */
  InboundChecker.Arrival arrival(SmtpTransaction transaction) {
    return new InboundChecker.Arrival(
        id,
        state.connection().remote().getAddress(),
        state.hello().map(SmtpCommand.Hello::client).orElse(""),
        transaction.sender());
  }

  /** What a submitted message lacks; its author is the account's owner where it has no sender. */
  DefaultHeaderFields missingFields(SmtpTransaction transaction) {
    return new DefaultHeaderFields(
        transaction
            .sender()
            .or(() -> state.account().map(own -> new MailAddress(own.localPart(), own.domain())))
            .orElseThrow(),
        "Date: " + ServerHeaderFormatter.date(now) + "\r\n",
        "Message-ID: <" + id + "." + now.toEpochMilli() + "@" + rules.hostName() + ">\r\n");
  }

  private String tcpInfo() {
    InetAddress address = state.connection().remote().getAddress();
    if (address == null) {
      return "";
    }
    String text = address.getHostAddress();
    int zone = text.indexOf('%');
    String plain = zone < 0 ? text : text.substring(0, zone);
    return " ([" + (address instanceof Inet6Address ? "IPv6:" : "") + plain + "])";
  }

  /** RFC 3848, and RFC 6531 4.3 for SMTPUTF8. */
  private String with(SmtpTransaction transaction) {
    Optional<SmtpCommand.Hello> extended = state.hello().filter(SmtpCommand.Hello::extended);
    if (extended.isEmpty()) {
      return "SMTP";
    }
    String protocol = rules.isLmtp() ? "LMTP" : "SMTP";
    return (transaction.utf8() ? "UTF8" : rules.isLmtp() ? "" : "E")
        + protocol
        + (state.tls() ? "S" : "")
        + (state.account().isPresent() ? "A" : "");
  }
}
