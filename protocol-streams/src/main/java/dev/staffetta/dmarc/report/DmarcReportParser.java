package dev.staffetta.dmarc.report;

import dev.staffetta.config.DomainName;
import dev.staffetta.dmarc.DmarcPolicy;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipInputStream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Parses received aggregate reports in the formats of RFC 9990 and the earlier RFC 7489, plain or
 * compressed with gzip or zip. Anyone can send a report, so its size, rows, text lengths and
 * nesting depth are limited, and it cannot refer to entities or other files (RFC 9990 8.1). Blocks
 * when its stream blocks. Used once.
 */
public final class DmarcReportParser {
  private static final long MAX_BYTES = 16L << 20;
  private static final int MAX_ROWS = 5_000;
  private static final int MAX_SIGNATURES = 100;
  private static final int MAX_FIELDS = 200;
  private static final int MAX_TEXT_LENGTH = 500;
  private static final int MAX_DEPTH = 16;
  private static final int MAX_ATTRIBUTES = 100;
  private static final int MAX_PATH_LENGTH = 100;
  private static final String UNKNOWN_PATH = "?";
  private static final String SIGNATURE = "record/auth_results/dkim";

  /** The elements that are open, from the root's children on, as {@code record/row}. */
  private final Deque<String> paths = new ArrayDeque<>();

  /** Texts by path. */
  private final SortedMap<String, String> fields = new TreeMap<>();

  private final StringBuilder text = new StringBuilder();
  private final List<DmarcReportedMessage.DkimAuthResult> signatures = new ArrayList<>();
  private final List<DmarcReportRow> rows = new ArrayList<>();
  private long omitted;

  private DmarcReportParser() {}

  /**
   * Reads a report.
   *
   * @throws IOException if it is none, or too large
   */
  public static AggregateReport read(InputStream in) throws IOException {
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
    factory.setProperty("jdk.xml.cdataChunkSize", MAX_TEXT_LENGTH);
    // The JDK compares each namespace declaration with all before it, and limits only attributes.
    factory.setProperty(XMLInputFactory.IS_NAMESPACE_AWARE, false);
    factory.setProperty("jdk.xml.elementAttributeLimit", MAX_ATTRIBUTES);
    try {
      XMLStreamReader xml =
          factory.createXMLStreamReader(new SizeLimitedInputStream(unpacked(in), MAX_BYTES));
      return new DmarcReportParser().read(xml);
    } catch (XMLStreamException | RuntimeException e) {
      // The parser throws other things too where it is told nonsense.
      throw new IOException("cannot parse the DMARC report: " + e.getMessage(), e);
    }
  }

  private static InputStream unpacked(InputStream in) throws IOException {
    BufferedInputStream start = new BufferedInputStream(in);
    start.mark(2);
    int first = start.read();
    int second = start.read();
    start.reset();
    if (first == 0x1f && second == 0x8b) {
      return new GZIPInputStream(start);
    }
    if (first == 'P' && second == 'K') {
      ZipInputStream zip = new ZipInputStream(start);
      if (zip.getNextEntry() == null) {
        throw new IOException("the report's archive is empty");
      }
      return zip;
    }
    return start;
  }

  private AggregateReport read(XMLStreamReader xml) throws XMLStreamException, IOException {
    while (xml.hasNext()) {
      switch (xml.next()) {
        case XMLStreamConstants.START_ELEMENT -> start(withoutPrefix(xml.getLocalName()));
        case XMLStreamConstants.CHARACTERS, XMLStreamConstants.CDATA -> {
          int length = Math.min(xml.getTextLength(), MAX_TEXT_LENGTH - text.length());
          text.append(xml.getTextCharacters(), xml.getTextStart(), length);
        }
        case XMLStreamConstants.END_ELEMENT -> end();
        default -> {
          // Comments and the like say nothing.
        }
      }
    }
    return new AggregateReport(header(), rows, omitted);
  }

  private static String withoutPrefix(String name) {
    return name.substring(name.indexOf(':') + 1);
  }

  private void start(String name) throws IOException {
    if (paths.isEmpty() && !name.equals("feedback")) {
      throw new IOException("not a DMARC report: the root element is '" + name + "'");
    }
    if (paths.size() >= MAX_DEPTH) {
      throw new IOException("the report is nested too deeply");
    }
    String parent = paths.size() < 2 ? "" : paths.getLast() + "/";
    // Each element copies its parent's path, so long names must not add up.
    paths.addLast(parent.length() + name.length() > MAX_PATH_LENGTH ? UNKNOWN_PATH : parent + name);
    text.setLength(0);
  }

  private void end() {
    String path = paths.removeLast();
    switch (path) {
      case SIGNATURE -> endSignature();
      case "record" -> endRow();
      default -> {
        if (fields.size() < MAX_FIELDS) {
          // The first counts.
          fields.putIfAbsent(path, text.toString().strip());
        }
      }
    }
    text.setLength(0);
  }

  private String field(String path) {
    return fields.getOrDefault(path, "");
  }

  private void endSignature() {
    if (signatures.size() < MAX_SIGNATURES) {
      signatures.add(
          new DmarcReportedMessage.DkimAuthResult(
              field(SIGNATURE + "/domain"),
              field(SIGNATURE + "/selector"),
              field(SIGNATURE + "/result")));
    }
    forget(SIGNATURE + "/");
  }

  private void endRow() {
    long count = number("record/row/count");
    if (rows.size() < MAX_ROWS) {
      rows.add(new DmarcReportRow(mail(), count));
    } else {
      omitted += count;
    }
    signatures.clear();
    forget("record/");
  }

  private void forget(String prefix) {
    fields.subMap(prefix, prefix + Character.MAX_VALUE).clear();
  }

  private DmarcReportedMessage mail() {
    String evaluated = "record/row/policy_evaluated/";
    String spf = "record/auth_results/spf/";
    return new DmarcReportedMessage(
        field("record/row/source_ip"),
        DmarcDisposition.of(field(evaluated + "disposition")).orElse(DmarcDisposition.NONE),
        field(evaluated + "dkim").equalsIgnoreCase("pass"),
        field(evaluated + "spf").equalsIgnoreCase("pass"),
        PolicyOverrideReason.of(field(evaluated + "reason/type")),
        DomainName.normalize(field("record/identifiers/header_from")),
        DomainName.normalize(field("record/identifiers/envelope_from")),
        signatures,
        fields.containsKey(spf + "result")
            ? Optional.of(
                new DmarcReportedMessage.SpfAuthResult(
                    field(spf + "domain"), field(spf + "result")))
            : Optional.empty());
  }

  private DmarcReportMetadata header() throws IOException {
    String metadata = "report_metadata/";
    String published = "policy_published/";
    String domain = DomainName.normalize(field(published + "domain"));
    if (domain.isEmpty()) {
      throw new IOException("the report has no policy domain");
    }
    String id = field(metadata + "report_id");
    String contact = field(metadata + "email");
    return new DmarcReportMetadata(
        field(metadata + "org_name"),
        contact,
        contact.substring(contact.lastIndexOf('@') + 1),
        id,
        Instant.ofEpochSecond(number(metadata + "date_range/begin")),
        Instant.ofEpochSecond(number(metadata + "date_range/end")),
        new PublishedPolicy(
            domain,
            DmarcPolicy.of(field(published + "p")).orElse(DmarcPolicy.NONE),
            DmarcPolicy.of(field(published + "sp")),
            DmarcPolicy.of(field(published + "np")),
            field(published + "adkim").equalsIgnoreCase("s"),
            field(published + "aspf").equalsIgnoreCase("s"),
            field(published + "testing").equalsIgnoreCase("y"),
            field(published + "fo")));
  }

  /** What is no number, or no likely one, is none. */
  private long number(String path) {
    String digits = field(path);
    return digits.matches("[0-9]{1,12}") ? Long.parseLong(digits) : 0;
  }
}
