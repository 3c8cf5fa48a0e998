package dev.staffetta.relay.route;

import java.util.List;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;

/** The result of a DNS query for a name and a record type. */
sealed interface DnsAnswer {
  /** What an answer takes besides its records. */
  int OBJECT_OVERHEAD_BYTES = 200;

  /** Whether it was validated, by a server that is trusted or here (DNSSEC). */
  boolean isSecure();

  /** About what it takes of the memory. */
  int bytes();

  /**
   * There are some.
   *
   * @param canonical the name that has them, behind all CNAME records
   * @param records at least one
   */
  record Found(Name canonical, List<Record> records, boolean isSecure) implements DnsAnswer {
    public Found {
      records = List.copyOf(records);
    }

    @Override
    public int bytes() {
      return OBJECT_OVERHEAD_BYTES
          + canonical.length()
          + records.stream().mapToInt(DnsRecordLimiter::bytes).sum();
    }

    /** The records as what they are. */
    <R extends Record> List<R> as(Class<R> type) {
      return records.stream().filter(type::isInstance).map(type::cast).toList();
    }
  }

  /**
   * There are none.
   *
   * @param isNoSuchName of no type either (NXDOMAIN)
   */
  record NoRecords(boolean isNoSuchName, boolean isSecure) implements DnsAnswer {
    @Override
    public int bytes() {
      return OBJECT_OVERHEAD_BYTES;
    }
  }

  /** Nobody can say now. */
  record Failed(String why) implements DnsAnswer {
    private static final int MAX_REASON_LENGTH = 400;

    public Failed {
      why = why.length() > MAX_REASON_LENGTH ? why.substring(0, MAX_REASON_LENGTH) + "..." : why;
    }

    @Override
    public int bytes() {
      return OBJECT_OVERHEAD_BYTES + 2 * why.length();
    }

    @Override
    public boolean isSecure() {
      return false;
    }
  }
}
