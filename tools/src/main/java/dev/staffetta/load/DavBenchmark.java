package dev.staffetta.load;

import static dev.staffetta.client.LightweightDavClient.card;
import static dev.staffetta.client.LightweightDavClient.event;
import static dev.staffetta.client.LightweightDavClient.utc;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.math.Quantiles;
import dev.staffetta.client.LightweightDavClient;
import dev.staffetta.client.LightweightDavClient.Reply;
import dev.staffetta.dav.xml.XmlNames;
import dev.staffetta.peers.DavPeer;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * CardDAV and CalDAV beside Radicale and Cyrus, in turns. Only the time of requests counts, and
 * each result is checked.
 */
record DavBenchmark(
    Path data, String javaOptions, Duration warmUp, BiConsumer<String, String> print) {
  private static final Instant MONTH = Instant.parse("2030-06-01T00:00:00Z");
  private static final Instant MONTH_END = MONTH.plus(Duration.ofDays(30));
  private static final int EVENTS_IN_MONTH = 200;
  private static final String PERSON = "person@example.com";
  private static final int TURNS = 3;

  /** Returns the nanoseconds that it waited for the server. */
  private interface Task {
    long run() throws Exception;
  }

  private record Contender(String name, Task task) {}

  /** A server; if it has a directory, it is filled through its files. */
  private record Side(
      String name,
      LightweightDavClient client,
      String addressBooks,
      String calendars,
      Optional<Path> files) {}

  /** With twice as many events as contacts. */
  void compare(int contacts) throws Exception {
    try (LoopbackCluster cluster = new LoopbackCluster(data, 1, ServerProcess.repository());
        DavPeer radicale = DavPeer.radicale(data.resolve("radicale"));
        DavPeer cyrus = DavPeer.cyrus(data.resolve("cyrus"))) {
      LightweightDavClient client = start(cluster);
      Side ours =
          new Side(
              "Staffetta",
              client,
              "/dav/addressbooks/" + PERSON + "/",
              "/dav/calendars/" + PERSON + "/",
              Optional.empty());
      List<Contender> firstSync = new ArrayList<>();
      List<Contender> month = new ArrayList<>();
      for (Side side :
          List.of(
              ours,
              new Side(
                  "Cyrus",
                  cyrus.client(),
                  cyrus.addressBooks(),
                  cyrus.calendars(),
                  Optional.empty()),
              new Side(
                  "Radicale",
                  radicale.client(),
                  radicale.addressBooks(),
                  radicale.calendars(),
                  Optional.of(data.resolve("radicale/collection-root"))))) {
        String book = fill(side, false, contacts);
        String calendar = fill(side, true, 2 * contacts);
        firstSync.add(new Contender(side.name(), () -> firstSync(side.client(), book, contacts)));
        month.add(new Contender(side.name(), () -> month(side.client(), calendar)));
      }
      String small = fill(ours, true, contacts / 5);
      month.add(new Contender("Staffetta with a tenth", () -> month(client, small)));
      List<Contender> unchanged = new ArrayList<>();
      for (int size : List.of(100, 5 * contacts)) {
        String book = fill(ours, false, size);
        String token = client.sync(book, "", 0).ok().syncToken();
        unchanged.add(
            new Contender(
                size + " contacts", () -> expect(client.sync(book, token, 0), ".vcf<", 0)));
      }
      measure("first sync of " + contacts + " contacts", firstSync);
      measure("sync without a change", unchanged);
      measure("one month of " + 2 * contacts + " events", month);
    }
  }

  private LightweightDavClient start(LoopbackCluster cluster) throws Exception {
    cluster.start(List.of("staffetta.node.warm-up = false"), javaOptions);
    cluster.awaitHealthy();
    cluster.addAccounts(
        new TargetServer(List.of(), List.of(), List.of(PERSON), StaffettaServer.PASSWORD, false));
    return LightweightDavClient.ofNode(
            cluster.nodes().get(0).ports().web(), data.resolve("node1"), StaffettaServer.PASSWORD)
        .as(PERSON);
  }

  private String fill(Side side, boolean isCalendar, int count) throws Exception {
    String name = (isCalendar ? "events" : "cards") + count;
    String collection = (isCalendar ? side.calendars() : side.addressBooks()) + name + "/";
    side.client().createCollection(collection, isCalendar, name);
    long start = System.nanoTime();
    int connections = 3;
    Parallel.run(
        connections,
        first -> {
          for (int i = first; i < count; i += connections) {
            String uid = name + "-" + i;
            String path = collection + uid + (isCalendar ? ".ics" : ".vcf");
            String body = isCalendar ? numberedEvent(uid, i) : card(uid, "Met at the trade fair");
            if (side.files().isPresent()) {
              Files.writeString(side.files().get().resolve(path.substring(1)), body);
            } else {
              side.client().send("PUT", path, body).ok();
            }
          }
          return first;
        });
    print.accept(
        side.name(),
        name + " stored in " + Duration.ofNanos(System.nanoTime() - start).toSeconds() + " s");
    return collection;
  }

  /**
   * Every tenth recurs. The first ones fall into the month, those that recur since two years; all
   * others have ended before.
   */
  private static String numberedEvent(String uid, int number) {
    boolean isInMonth = number < EVENTS_IN_MONTH;
    Instant start =
        isInMonth
            ? MONTH.plus(Duration.ofHours(3L * number + 1))
            : MONTH.minus(Duration.ofDays(50).plusHours(4L * number));
    if (number % 10 != 0) {
      return event(uid, start);
    }
    return isInMonth
        ? event(uid, start.minus(Duration.ofDays(730)), "RRULE:FREQ=WEEKLY")
        : event(uid, start, "RRULE:FREQ=WEEKLY;COUNT=10");
  }

  private static long firstSync(LightweightDavClient client, String book, int contacts)
      throws Exception {
    Reply list = client.sync(book, "", 0);
    long nanos = expect(list, ".vcf<", contacts);
    for (List<String> paths : Iterables.partition(list.etags().keySet(), 100)) {
      String request =
          "<c:addressbook-multiget xmlns='DAV:' xmlns:c='%s'><prop><getetag/><c:address-data/></prop><href>%s</href></c:addressbook-multiget>"
              .formatted(XmlNames.CARDDAV, String.join("</href><href>", paths));
      nanos +=
          expect(client.send("REPORT", book, request, "Depth", "1"), "BEGIN:VCARD", paths.size());
    }
    return nanos;
  }

  private static long month(LightweightDavClient client, String calendar) throws Exception {
    String request =
        """
        <calendar-query xmlns='%s' xmlns:d='DAV:'><d:prop><d:getetag/><calendar-data/></d:prop>
        <filter><comp-filter name='VCALENDAR'><comp-filter name='VEVENT'><time-range start='%s' end='%s'/>
        </comp-filter></comp-filter></filter></calendar-query>"""
            .formatted(XmlNames.CALDAV, utc(MONTH), utc(MONTH_END));
    return expect(
        client.send("REPORT", calendar, request, "Depth", "1"), "BEGIN:VEVENT", EVENTS_IN_MONTH);
  }

  private static long expect(Reply reply, String text, int times) throws IOException {
    long found =
        Pattern.compile(text, Pattern.LITERAL).matcher(reply.ok().text()).results().count();
    if (found != times) {
      throw new IOException(text + " occurs " + found + " times, not " + times);
    }
    return reply.nanos();
  }

  private void measure(String title, List<Contender> contenders) throws Exception {
    ListMultimap<Contender, Long> nanos = ArrayListMultimap.create();
    for (Contender contender : contenders) {
      repeat(contender.task(), warmUp);
    }
    for (int turn = 0; turn < TURNS; turn++) {
      for (Contender contender : contenders) {
        nanos.putAll(contender, repeat(contender.task(), Duration.ofSeconds(1)));
      }
    }
    double first = Quantiles.median().compute(nanos.get(contenders.get(0)));
    for (Contender contender : contenders) {
      double median = Quantiles.median().compute(nanos.get(contender));
      print.accept(
          title,
          String.format(
              Locale.ROOT,
              "%s: p50 %.2f ms, %.2f times the first",
              contender.name(),
              median / 1e6,
              median / first));
    }
  }

  private static List<Long> repeat(Task task, Duration duration) throws Exception {
    List<Long> nanos = new ArrayList<>();
    long end = System.nanoTime() + duration.toNanos();
    do {
      nanos.add(task.run());
    } while (System.nanoTime() - end < 0);
    return nanos;
  }
}
