package dev.staffetta.web.page;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.util.ByteString;

/**
 * A static file of webmail or the admin console, ready to be sent.
 *
 * @param headers sent with every response for this file
 */
record StaticAsset(ContentType type, ByteString plain, ByteString gzip, List<HttpHeader> headers) {
  private static final HttpHeader GZIP_ENCODING = RawHeader.create("Content-Encoding", "gzip");

  static StaticAsset of(String name, byte[] bytes) {
    return of(type(name), bytes, ContentSecurityPolicy.of(name).text());
  }

  private static StaticAsset of(ContentType type, byte[] bytes, String policy) {
    return new StaticAsset(
        type,
        ByteString.fromArrayUnsafe(bytes),
        ByteString.fromArrayUnsafe(compressed(bytes)),
        List.of(
            RawHeader.create("Content-Security-Policy", policy),
            RawHeader.create("Cross-Origin-Opener-Policy", "same-origin"),
            RawHeader.create("Cross-Origin-Resource-Policy", "same-origin"),
            RawHeader.create("Referrer-Policy", "no-referrer"),
            RawHeader.create("Vary", "Accept-Encoding"),
            RawHeader.create("X-Content-Type-Options", "nosniff"),
            // Browsers would otherwise resolve the hosts of links before anybody clicks one.
            RawHeader.create("X-DNS-Prefetch-Control", "off")));
  }

  /** A copy of this page that may also connect to other nodes, to check whether they are up. */
  StaticAsset withNodeOrigins(List<String> nodes) {
    String all = String.join(" ", nodes);
    return of(
        type,
        plain.utf8String().replace("{nodes}", all).getBytes(StandardCharsets.UTF_8),
        ContentSecurityPolicy.PAGE
            .text()
            .replace("connect-src 'self'", ("connect-src 'self' " + all).strip()));
  }

  private static ContentType type(String name) {
    return ContentTypes.parse(
        switch (name.substring(name.lastIndexOf('.') + 1)) {
          case "html" -> "text/html; charset=UTF-8";
          case "css" -> "text/css; charset=UTF-8";
          case "js" -> "text/javascript; charset=UTF-8";
          case "svg" -> "image/svg+xml";
          default ->
              throw new IllegalStateException("a page has a file of an unknown type: " + name);
        });
  }

  private static byte[] compressed(byte[] bytes) {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream out = new BestGzip(compressed)) {
      out.write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return compressed.toByteArray();
  }

  /** The response with this file, compressed if the client accepts gzip. */
  HttpResponse response(HttpRequest request, String cacheControl) {
    boolean acceptsGzip =
        request
            .getHeader("Accept-Encoding")
            .filter(all -> all.value().contains("gzip"))
            .isPresent();
    HttpResponse response =
        HttpResponse.create()
            .withEntity(HttpEntities.create(type, acceptsGzip ? gzip : plain))
            .addHeaders(headers)
            .addHeader(RawHeader.create("Cache-Control", cacheControl));
    return acceptsGzip ? response.addHeader(GZIP_ENCODING) : response;
  }

  /** Uses the highest compression level, since a file is compressed once and sent often. */
  private static final class BestGzip extends GZIPOutputStream {
    BestGzip(OutputStream out) throws IOException {
      super(out);
      def.setLevel(Deflater.BEST_COMPRESSION);
    }
  }
}
