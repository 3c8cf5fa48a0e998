package dev.staffetta.incoming.reports;

import dev.staffetta.incoming.reports.proto.ReportsProto;
import dev.staffetta.sharding.VersionedSerializer;
import java.time.Instant;
import java.time.LocalDate;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.OrderedPMap;

/** Serializes the data of DMARC report ledgers as defined in {@code reports.proto}. */
public final class LedgerSerializer extends VersionedSerializer {
  private static final int IDENTIFIER = 7306;

  /** Made by Pekko. */
  public LedgerSerializer() {
    super(IDENTIFIER);
    form(
        "counted.1",
        LedgerChange.Counted.class,
        change ->
            ReportsProto.Counted.newBuilder()
                .setNode(change.node())
                .setNumber(change.number())
                .addAllDay(change.counts().stream().map(ReportEncoding::day).toList())
                .build(),
        ReportsProto.Counted.parser(),
        change ->
            new LedgerChange.Counted(
                change.getNode(),
                change.getNumber(),
                change.getDayList().stream().map(ReportEncoding::day).toList()));
    form(
        "claimed.1",
        LedgerChange.Claimed.class,
        change -> claimed(change.key(), change.until()),
        ReportsProto.Claimed.parser(),
        change ->
            new LedgerChange.Claimed(
                key(change.getKey()), Instant.ofEpochSecond(change.getUntilSeconds())));
    form(
        "sent.1",
        LedgerChange.Sent.class,
        change -> ReportsProto.Sent.newBuilder().setKey(key(change.key())).build(),
        ReportsProto.Sent.parser(),
        change -> new LedgerChange.Sent(key(change.getKey())));
    form(
        "received.1",
        LedgerChange.Received.class,
        change ->
            ReportsProto.Received.newBuilder()
                .setReport(ReportEncoding.report(change.report()))
                .build(),
        ReportsProto.Received.parser(),
        change -> new LedgerChange.Received(ReportEncoding.report(change.getReport())));
    form(
        "root.1",
        Ledger.Root.class,
        LedgerSerializer::root,
        ReportsProto.Root.parser(),
        LedgerSerializer::root);
    form(
        "day.1",
        DayOfDomain.class,
        ReportEncoding::day,
        ReportsProto.DayOfDomain.parser(),
        ReportEncoding::day);
    form(
        "report.1",
        ReceivedReport.class,
        ReportEncoding::report,
        ReportsProto.Report.parser(),
        ReportEncoding::report);
  }

  private static ReportsProto.Key key(DayOfDomain.Key key) {
    return ReportsProto.Key.newBuilder()
        .setDay(key.day().toEpochDay())
        .setDomain(key.domain())
        .build();
  }

  private static DayOfDomain.Key key(ReportsProto.Key stored) {
    return new DayOfDomain.Key(LocalDate.ofEpochDay(stored.getDay()), stored.getDomain());
  }

  private static ReportsProto.Claimed claimed(DayOfDomain.Key key, Instant until) {
    return ReportsProto.Claimed.newBuilder()
        .setKey(key(key))
        .setUntilSeconds(until.getEpochSecond())
        .build();
  }

  private static ReportsProto.Root root(Ledger.Root root) {
    ReportsProto.Root.Builder stored = ReportsProto.Root.newBuilder();
    root.nodes()
        .forEach(
            (name, number) ->
                stored.addNode(ReportsProto.Node.newBuilder().setName(name).setNumber(number)));
    root.claims().forEach((key, until) -> stored.addClaim(claimed(key, until)));
    return stored.build();
  }

  private static Ledger.Root root(ReportsProto.Root stored) {
    OrderedPMap<String, Long> nodes = OrderedPMap.empty();
    for (ReportsProto.Node node : stored.getNodeList()) {
      nodes = nodes.plus(node.getName(), node.getNumber());
    }
    HashPMap<DayOfDomain.Key, Instant> claims = HashTreePMap.empty();
    for (ReportsProto.Claimed claim : stored.getClaimList()) {
      claims = claims.plus(key(claim.getKey()), Instant.ofEpochSecond(claim.getUntilSeconds()));
    }
    return new Ledger.Root(nodes, claims);
  }
}
