package dev.staffetta.dav;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import dev.staffetta.dav.xml.XmlElement;
import dev.staffetta.dav.xml.XmlParser;
import dev.staffetta.ports.groupware.GroupwareLimits;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * An HTTP request.
 *
 * @param path percent-encoded
 * @param headers by lower-case name; repeated fields are joined by commas
 */
public record DavRequest(String method, String path, Map<String, String> headers, ByteString body) {
  public static final int INFINITY = Integer.MAX_VALUE;

  /** vdirsyncer names all objects of a collection in one multiget. */
  private static final int MAX_REPORT_NODES = 100_000;

  private static final int MAX_NODES = 2000;
  private static final int BYTES_PER_NODE = 160;
  private static final int MAX_XML_BYTES = 256 << 10;

  public static int maxBodySizeInBytes(String method) {
    return method.equals("PUT") || method.equals("REPORT")
        ? GroupwareLimits.OBJECT_BYTES
        : MAX_XML_BYTES;
  }

  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(Ascii.toLowerCase(name))).map(String::strip);
  }

  /** Parses the body, whatever its declared media type. */
  public XmlElement xml() {
    return XmlParser.parse(body, method.equals("REPORT") ? MAX_REPORT_NODES : MAX_NODES);
  }

  /** An estimate of the heap that the parsed body takes, and a response may keep. */
  public long parsedSizeInBytes() {
    return method.equals("PUT") ? 0 : xmlTreeSize(body.size());
  }

  /** The memory that the work on a body takes. */
  public static long memoryFor(String method, long bodyBytes) {
    return method.equals("PUT")
        ? GroupwareLimits.memoryToParse(bodyBytes)
        : 4 * bodyBytes + xmlTreeSize(bodyBytes);
  }

  private static long xmlTreeSize(long bodyBytes) {
    return 2 * bodyBytes + Math.min(bodyBytes / "<a/>".length(), MAX_REPORT_NODES) * BYTES_PER_NODE;
  }

  /** 0, 1 or {@link #INFINITY} (RFC 4918 10.2). */
  public int depth(int ifAbsent) {
    return switch (Ascii.toLowerCase(header("Depth").orElse(""))) {
      case "" -> ifAbsent;
      case "0" -> 0;
      case "1" -> 1;
      case "infinity" -> INFINITY;
      default -> throw new DavException(400, "Depth must be 0, 1 or infinity");
    };
  }

  /** Whether {@code Prefer} lists this preference (RFC 8144). */
  public boolean prefers(String preference) {
    return Splitter.on(CharMatcher.anyOf(",;"))
        .splitToStream(CharMatcher.anyOf("\" \t").removeFrom(header("Prefer").orElse("")))
        .anyMatch(preference::equalsIgnoreCase);
  }

  public boolean isFromMacOsContacts() {
    String agent = header("User-Agent").orElse("");
    return agent.contains("AddressBookCore/") || agent.contains("AddressBook/");
  }

  public boolean isFromThunderbird() {
    return isThunderbird(header("User-Agent").orElse(""));
  }

  /** Includes its forks. */
  public static boolean isThunderbird(String userAgent) {
    return userAgent.contains("Thunderbird/") || userAgent.contains("Gecko/");
  }

  /** {@code Brief} is the older form (RFC 8144 appendix A). */
  public boolean prefersMinimal() {
    return prefers("return=minimal") || header("Brief").orElse("").equalsIgnoreCase("t");
  }
}
