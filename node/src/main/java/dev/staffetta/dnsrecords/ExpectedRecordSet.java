package dev.staffetta.dnsrecords;

import java.util.List;

/**
 * The DNS records of one type that a name should have.
 *
 * @param name without a dot at its end
 * @param type as a zone file names it: {@code MX}
 * @param data of each, as a zone file has it; of TXT records the text alone. None: it cannot be
 *     told here
 * @param needed without them mail does not come, or is taken for junk; others make it better
 * @param why in half a sentence, for the reader of the zone file
 */
public record ExpectedRecordSet(
    String name,
    String type,
    List<String> data,
    DnsRecordPurpose purpose,
    boolean needed,
    String why) {
  /** Of one string of a TXT record (RFC 1035 3.3). */
  private static final int MAX_STRING_LENGTH = 255;

  public ExpectedRecordSet {
    data = List.copyOf(data);
  }

  /** Lines for a zone file. */
  public List<String> lines() {
    return data.stream().map(one -> name + ". IN " + type + " " + written(one)).toList();
  }

  private String written(String one) {
    if (!type.equals("TXT")) {
      return one;
    }
    StringBuilder strings = new StringBuilder();
    for (int from = 0; from < one.length(); from += MAX_STRING_LENGTH) {
      String part = one.substring(from, Math.min(one.length(), from + MAX_STRING_LENGTH));
      String escaped = part.replace("\\", "\\\\").replace("\"", "\\\"");
      strings.append(from == 0 ? "\"" : " \"").append(escaped).append('"');
    }
    return one.length() > MAX_STRING_LENGTH ? "( " + strings + " )" : strings.toString();
  }
}
