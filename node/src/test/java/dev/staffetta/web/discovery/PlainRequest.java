package dev.staffetta.web.discovery;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/** A request to loopback with a custom Host header, which Java's HTTP client forbids. */
record PlainRequest(
    int port, boolean isSecured, String method, String path, String host, String body) {
  PlainRequest(int port, boolean isSecured, String method, String path) {
    this(port, isSecured, method, path, "localhost", "");
  }

  PlainRequest host(String name) {
    return new PlainRequest(port, isSecured, method, path, name, body);
  }

  PlainRequest body(String text) {
    return new PlainRequest(port, isSecured, method, path, host, text);
  }

  record Answer(String head, String body) {
    int status() {
      return Integer.parseInt(head.split(" ", 3)[1]);
    }
  }

  Answer send() throws IOException, GeneralSecurityException {
    byte[] content = body.getBytes(StandardCharsets.UTF_8);
    String head =
        "%s %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\nContent-Length: %d\r\n\r\n"
            .formatted(method, path, host, content.length);
    try (Socket socket = connect()) {
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      socket.getOutputStream().write(content);
      socket.getOutputStream().flush();
      String all = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      int end = all.indexOf("\r\n\r\n");
      return new Answer(all.substring(0, end), all.substring(end + 4));
    }
  }

  private Socket connect() throws IOException, GeneralSecurityException {
    if (!isSecured) {
      return new Socket(InetAddress.getLoopbackAddress(), port);
    }
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {new Anybody()}, new SecureRandom());
    return context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
  }

  private static final class Anybody implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
