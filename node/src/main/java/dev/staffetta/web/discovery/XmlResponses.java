package dev.staffetta.web.discovery;

import java.nio.charset.StandardCharsets;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;

/** Escapes text for XML and builds XML responses. */
final class XmlResponses {
  static final ContentType.WithCharset TYPE = ContentTypes.TEXT_XML_UTF8;

  private XmlResponses() {}

  /** Untrusted text, escaped for use between two tags. */
  static String escape(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }

  static HttpResponse response(String document) {
    return HttpResponse.create().withEntity(TYPE, document.getBytes(StandardCharsets.UTF_8));
  }

  /** A response with the media type {@code application/SUBTYPE}. */
  static HttpResponse response(String subtype, String document) {
    return HttpResponse.create()
        .withEntity(
            ContentTypes.create(MediaTypes.applicationBinary(subtype, false)),
            document.getBytes(StandardCharsets.UTF_8));
  }
}
