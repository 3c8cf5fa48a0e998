package dev.staffetta.client;

import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLSocketFactory;

/** A blocking SMTP client with PIPELINING (RFC 5321, 2920). */
public final class SmtpClient implements AutoCloseable {
  /** Replaced by {@link #startTls}. */
  private LineSocket socket;

  /** Connects and says EHLO. */
  public SmtpClient(int port, Duration replyTimeout) throws IOException {
    this(new Socket(), port, replyTimeout);
  }

  /** Connects this socket, which may be a TLS socket, and says EHLO. */
  public SmtpClient(Socket socket, int port, Duration replyTimeout) throws IOException {
    this(new LineSocket(socket, port, replyTimeout), "EHLO");
  }

  /** Connects to an LMTP server (RFC 2033), to which each message must have one recipient. */
  public static SmtpClient lmtp(int port, Duration replyTimeout) throws IOException {
    return new SmtpClient(new LineSocket(port, replyTimeout), "LHLO");
  }

  private SmtpClient(LineSocket socket, String hello) throws IOException {
    this.socket = socket;
    expect("connect", '2');
    greet(hello);
  }

  /** Switches to TLS, and says EHLO again (RFC 3207 4.2). */
  public void startTls(SSLSocketFactory tls) throws IOException {
    socket.write("STARTTLS");
    socket.flush();
    expect("STARTTLS", '2');
    socket = socket.withTls(tls);
    greet("EHLO");
  }

  private void greet(String hello) throws IOException {
    socket.write(hello + " client.example.net");
    socket.flush();
    expect(hello, '2');
  }

  /** Authenticates with AUTH PLAIN (RFC 4954). */
  public void login(String user, String password) throws IOException {
    byte[] credentials = ("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8);
    socket.write("AUTH PLAIN " + Base64.getEncoder().encodeToString(credentials));
    socket.flush();
    expect("AUTH", '2');
  }

  /**
   * Sends one message and waits for the reply to its end.
   *
   * @param message whole lines ended by CRLF, none of which begins with a dot
   * @throws UnexpectedReplyException when the server did not take it
   */
  public void send(String from, List<String> recipients, byte[] message) throws IOException {
    begin(from, recipients);
    end(message);
  }

  /** Sends MAIL, RCPT and DATA. If this fails, nothing is delivered. */
  public void begin(String from, List<String> recipients) throws IOException {
    socket.write("MAIL FROM:<" + from + ">");
    for (String recipient : recipients) {
      socket.write("RCPT TO:<" + recipient + ">");
    }
    socket.write("DATA");
    socket.flush();
    expect("MAIL", '2');
    for (String recipient : recipients) {
      expect("RCPT " + recipient, '2');
    }
    expect("DATA", '3');
  }

  /** Sends the message data, and waits for the final reply. */
  public void end(byte[] message) throws IOException {
    end(List.of(ByteBuffer.wrap(message)));
  }

  /** Ends a message by sending its parts, without joining them first. */
  public void end(List<ByteBuffer> parts) throws IOException {
    for (ByteBuffer part : parts) {
      socket.write(part);
    }
    socket.write(".".getBytes(StandardCharsets.US_ASCII));
    socket.write("");
    socket.flush();
    expect("end of DATA", '2');
  }

  public void quit() throws IOException {
    socket.write("QUIT");
    socket.flush();
    expect("QUIT", '2');
  }

  private void expect(String command, char firstDigit) throws IOException {
    String line = socket.readLine();
    while (line.length() > 3 && line.charAt(3) == '-') {
      line = socket.readLine();
    }
    if (line.isEmpty() || line.charAt(0) != firstDigit) {
      throw new UnexpectedReplyException(command, line);
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
