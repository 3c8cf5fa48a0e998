package dev.staffetta.incoming.reports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.dmarc.DmarcPolicy;
import dev.staffetta.dmarc.DmarcRecord;
import dev.staffetta.dmarc.DmarcResult.Published;
import dev.staffetta.dmarc.report.Disposition;
import dev.staffetta.dmarc.report.PublishedPolicy;
import dev.staffetta.dmarc.report.ReportRow;
import dev.staffetta.dmarc.report.ReportedMail;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Test;

/** Whoever forges mail has as many domains and addresses as he likes. */
class ReportLimitsTest {
  /** A frame between nodes has no more. */
  private static final int FRAME = 1 << 20;

  private static Published published(String domain, String uri) {
    return new Published(
        domain,
        new DmarcRecord(
            DmarcPolicy.REJECT,
            Optional.empty(),
            Optional.empty(),
            false,
            false,
            false,
            DmarcRecord.Suffix.UNKNOWN,
            false,
            "0",
            List.of(uri)));
  }

  private static ReportedMail mail(String domain, int client, String selector) {
    return new ReportedMail(
        "2001:db8::" + Integer.toHexString(client),
        Disposition.REJECT,
        false,
        false,
        Optional.empty(),
        domain,
        domain,
        List.of(new ReportedMail.Signature(domain, selector, "fail")),
        Optional.of(new ReportedMail.Sender(domain, "fail")));
  }

  private static int bytes(List<DayOfDomain> told) {
    return told.stream().mapToInt(day -> ReportEncoding.bytes(day).length).sum();
  }

  @Test
  void whatIsToldAtATimeFitsOneMessageWhateverStrangersWrite() {
    ReportCounts counts = new ReportCounts(Clock.systemUTC());
    String name = "x".repeat(100) + ".example";
    for (int i = 0; i < ReportCounts.MOST_KINDS; i++) {
      counts.count(published(name, "mailto:a@b.example"), mail(name, i, "y".repeat(100)));
    }
    List<DayOfDomain> told = counts.take();
    assertThat(told).hasSize(1);
    assertThat(bytes(told)).isBetween(FRAME / 4, FRAME * 3 / 4);

    String uri = "mailto:" + "a".repeat(5_000) + "@b.example";
    for (int i = 0; i < 1_000; i++) {
      counts.count(published(i + ".example", uri), mail(i + ".example", 1, "s"));
    }
    assertThat(bytes(counts.take())).isBetween(FRAME / 4, FRAME * 3 / 4);

    // One that has nothing but its own size to say.
    counts.count(published(name, "mailto:a@b.example"), mail(name, 1, "y".repeat(10_000)));
    assertThat(counts.take()).isEmpty();
  }

  private static DayOfDomain day(String domain, int rows) {
    return day(LocalDate.EPOCH, domain, rows);
  }

  private static DayOfDomain day(LocalDate day, String domain, int rows) {
    return new DayOfDomain(
        day,
        PublishedPolicy.of(published(domain, "")),
        IntStream.range(0, rows).mapToObj(i -> new ReportRow(mail(domain, i, "s"), 1)).toList(),
        List.of());
  }

  private static int rows(Ledger ledger) {
    return ledger.days().values().stream().mapToInt(day -> day.rows().size()).sum();
  }

  @Test
  void manyForgedDomainsTakeNoMoreThanTheirShare() {
    Ledger ledger = Ledger.NONE.counted("node", 0, List.of(day("first.example", 10)));
    for (int i = 1; i <= 2 * Ledger.MOST_ROWS / DayOfDomain.MOST_ROWS; i++) {
      ledger = ledger.counted("node", i, List.of(day(i + ".example", 5_000)));
    }
    assertThat(rows(ledger)).isBetween(Ledger.MOST_ROWS, Ledger.MOST_ROWS + DayOfDomain.MOST_ROWS);
    int full = rows(ledger);
    ledger = ledger.counted("node", 1_000, List.of(day("first.example", 400)));
    assertThat(rows(ledger)).isEqualTo(full);
    // What is known is counted on.
    assertThat(ledger.days().get(day("first.example", 0).key()).rows())
        .hasSize(10)
        .allMatch(row -> row.count() == 2);
  }

  /** A domain whose name servers never answer keeps its report from being sent, and no other. */
  @Test
  void whoCannotBeToldForDaysTakesNoRoomAnyMore() {
    Ledger ledger = Ledger.NONE;
    for (int i = 0; i < Ledger.MOST_DAYS; i++) {
      DayOfDomain deaf = day(i + ".example", 1);
      ledger = ledger.counted("node", i, List.of(deaf)).claimed(deaf.key(), Instant.EPOCH);
    }
    LocalDate later = LocalDate.EPOCH.plusDays(Ledger.MOST_DAYS_LATE);
    DayOfDomain early = day(later, "early.example", 1);
    ledger = ledger.counted("node", 10_000, List.of(early));
    assertThat(ledger.days()).hasSize(Ledger.MOST_DAYS).doesNotContainKey(early.key());
    DayOfDomain next = day(later.plusDays(1), "next.example", 1);
    ledger = ledger.counted("node", 10_001, List.of(next));
    assertThat(ledger.days()).containsOnlyKeys(next.key());
    assertThat(ledger.claims()).isEmpty();
  }

  private static ReceivedReport report(String sender, String domain, int id, int rows) {
    // Forged reports claim to be the newest.
    Instant end = Instant.EPOCH.plusSeconds(sender.contains("flood") ? 1_000_000 + id : id);
    return new ReceivedReport(
        sender,
        sender,
        "",
        "" + id,
        Instant.EPOCH,
        end,
        PublishedPolicy.of(published(domain, "")),
        IntStream.range(0, rows)
            .mapToObj(i -> new ReportRow(mail("x".repeat(200) + domain, i, "s"), 1))
            .toList(),
        0);
  }

  @Test
  void aFloodOfReportsEvictsOnlyItsOwn() {
    Ledger ledger = Ledger.NONE;
    List<ReceivedReport> real =
        IntStream.range(0, 90)
            .mapToObj(i -> report("big" + i % 2 + ".example", "example.com", i, 1))
            .toList();
    for (ReceivedReport report : real) {
      ledger = ledger.received(report);
    }
    for (int i = 0; i < 300; i++) {
      ledger = ledger.received(report("sub" + i + ".flood.example", "example.com", i, 50));
    }
    assertThat(ledger.received()).hasSize(real.size() + Ledger.MAX_RECEIVED_FROM_SENDER);
    List<ReceivedReport> listed =
        new LedgerCommand.ListReceived("example.com", null)
            .answer(ledger, Done.getInstance())
            .reports();
    assertThat(listed).containsAll(real).hasSizeLessThan(ledger.received().size());
    for (int i = 0; i < 2 * Ledger.MOST_RECEIVED; i++) {
      ledger = ledger.received(report("flood.example", "other" + i + ".example", i, 1));
    }
    assertThat(ledger.received()).hasSize(Ledger.MOST_RECEIVED).containsAll(real);
  }
}
