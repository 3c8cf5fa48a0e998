package dev.staffetta.relay.route;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.xbill.DNS.MXRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/**
 * Reduces a DNS answer to the records that will be used. An answer can be 64 KB and the domain's
 * owner chooses its content, but only a few hosts, and a few addresses of each, are ever tried.
 */
final class DnsRecordLimiter {
  /** Of one name and type. */
  static final int MAX_RECORDS = 16;

  private static final int MAX_BYTES = 4 * 1024;

  /** Any of them may be the one that a domain's mail comes from. */
  private static final int MAX_ADDRESSES = 32;

  private static final int MAX_ADDRESS_BYTES = 5 * 1024 + 512;

  /** Those of TLSA count together: without one of them a certificate may not be known. */
  private static final int MAX_TLSA_BYTES = 16 * 1024;

  private static final List<String> VERSIONS =
      List.of("v=spf1", "v=dmarc1", "v=dkim1", "v=sts", "v=tlsrpt");

  /** What a record takes besides its name and data. */
  private static final int OBJECT_OVERHEAD_BYTES = 128;

  private DnsRecordLimiter() {}

  /** The answer with them. */
  static DnsAnswer found(Name canonical, int type, List<Record> records, boolean isSecure) {
    boolean isWhole = type == Type.TLSA;
    boolean isAddress = type == Type.A || type == Type.AAAA;
    int most = isAddress ? MAX_ADDRESSES : MAX_RECORDS;
    int mostBytes = isWhole ? MAX_TLSA_BYTES : isAddress ? MAX_ADDRESS_BYTES : MAX_BYTES;
    List<Record> used = new ArrayList<>();
    int bytes = 0;
    for (Record record : inOrder(type, records)) {
      bytes += bytes(record);
      boolean hasRoom = used.size() < most && (bytes <= mostBytes || used.isEmpty());
      if (!hasRoom && isWhole) {
        return new DnsAnswer.Failed(
            "too many %s records for %s".formatted(Type.string(type), DnsNames.text(canonical)));
      }
      if (!hasRoom) {
        break;
      }
      used.add(record);
    }
    return new DnsAnswer.Found(canonical, used, isSecure);
  }

  private static List<Record> inOrder(int type, List<Record> records) {
    return switch (type) {
      case Type.MX -> preferred(records);
      case Type.TXT -> meantForMachines(records);
      default -> records;
    };
  }

  /** Large firms have dozens of texts beside the one that says who sends their mail. */
  private static List<Record> meantForMachines(List<Record> records) {
    return records.stream()
        .sorted(Comparator.comparing(record -> !isVersioned((TXTRecord) record)))
        .toList();
  }

  private static boolean isVersioned(TXTRecord record) {
    String text = String.join("", record.getStrings()).toLowerCase(Locale.ROOT);
    return VERSIONS.stream().anyMatch(text::startsWith);
  }

  /** One that names no host comes last: beside others it is a mistake (RFC 7505 3). */
  private static List<Record> preferred(List<Record> records) {
    return records.stream()
        .map(MXRecord.class::cast)
        .sorted(
            Comparator.comparing((MXRecord record) -> record.getTarget().equals(Name.root))
                .thenComparingInt(MXRecord::getPriority))
        .map(Record.class::cast)
        .toList();
  }

  /** About what a record takes of the memory. */
  static int bytes(Record record) {
    return OBJECT_OVERHEAD_BYTES + record.getName().length() + record.rdataToWireCanonical().length;
  }
}
