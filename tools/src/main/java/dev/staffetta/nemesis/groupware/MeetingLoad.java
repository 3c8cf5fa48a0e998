package dev.staffetta.nemesis.groupware;

import static dev.staffetta.client.LightweightDavClient.event;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.staffetta.smtp.sink.ReceivedMail;
import dev.staffetta.smtp.sink.SinkScript;
import dev.staffetta.smtp.sink.SmtpSink;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Organizers invite a colleague and an outside guest, and compete for a room at the same hours.
 * Thread-safe.
 */
public final class MeetingLoad implements AutoCloseable {
  public static final String ROOM = "room@example.com";
  public static final String COLLEAGUE = "colleague@example.com";

  private final Instant firstHour =
      Instant.now().plus(Duration.ofDays(2)).truncatedTo(ChronoUnit.HOURS);
  private static final Pattern UID = Pattern.compile("meeting\\d+");
  private static final Pattern ROOM_ANSWER =
      Pattern.compile("PARTSTAT=(ACCEPTED|DECLINED).*:mailto:" + ROOM);

  private final SmtpSink guestServer = SmtpSink.start(new SinkScript());
  private final AtomicInteger next = new AtomicInteger();
  private final Map<Integer, String> organizers = new ConcurrentHashMap<>();

  public List<String> settings() {
    return List.of(
        "staffetta.relay.routes.\"*\" { host = \"127.0.0.1\", port = %d, tls = none }"
            .formatted(guestServer.address().getPort()),
        "staffetta.relay.schedule { first-retry = 1s, last-retry = 5s }",
        "staffetta.accounts.abuse.mode = warn");
  }

  public void invite(DavNodes nodes, String organizer) throws IOException, InterruptedException {
    int number = next.getAndIncrement();
    String body =
        event(
            "meeting" + number,
            firstHour.plus(Duration.ofHours(hourOf(number))),
            "ORGANIZER:mailto:" + organizer,
            "ATTENDEE;RSVP=TRUE:mailto:" + COLLEAGUE,
            "ATTENDEE;RSVP=TRUE:mailto:guest@remote.example",
            "ATTENDEE;CUTYPE=ROOM:mailto:" + ROOM);
    DavNodes.Answer answer =
        nodes.send(
            organizer,
            node ->
                node.send(
                    "PUT", calendar(organizer) + number + ".ics", body, "If-None-Match", "*"));
    if (!answer.isRepeated() || answer.reply().status() != 412) {
      answer.reply().ok();
    }
    organizers.put(number, organizer);
  }

  /** What is wrong, or has not happened yet. */
  public List<String> check(DavNodes nodes) throws IOException, InterruptedException {
    Multiset<String> mailed = uids(submissions());
    Multiset<String> delivered = uids(nodes.readAll(COLLEAGUE, calendar(COLLEAGUE)).values());
    Map<Integer, Integer> bookings = new TreeMap<>();
    List<String> problems = new ArrayList<>();
    for (int number : organizers.keySet()) {
      String uid = "meeting" + number;
      String organizer = organizers.get(number);
      Matcher answer =
          ROOM_ANSWER.matcher(
              nodes
                  .read(
                      organizer,
                      node -> node.send("GET", calendar(organizer) + number + ".ics", ""))
                  .ok()
                  .text()
                  .replace("\r\n ", ""));
      String room = answer.find() ? answer.group(1) : "silent";
      if (mailed.count(uid) != 1 || delivered.count(uid) != 1 || room.equals("silent")) {
        problems.add(
            "%s: mailed %d times, %d times in the colleague's calendar, room %s"
                .formatted(uid, mailed.count(uid), delivered.count(uid), room));
      }
      bookings.merge(hourOf(number), room.equals("ACCEPTED") ? 1 : 0, Integer::sum);
    }
    bookings.values().removeIf(count -> count == 1);
    bookings.forEach(
        (hour, count) ->
            problems.add("the room has accepted " + count + " meetings at hour " + hour));
    return problems;
  }

  public int meetings() {
    return organizers.size();
  }

  public int mailed() {
    return guestServer.acknowledged().size();
  }

  /**
   * SMTP repeats a message, byte for byte, if its sender dies between the 250 and recording it (RFC
   * 1047).
   */
  public int retransmissions() {
    return mailed() - submissions().size();
  }

  private Set<String> submissions() {
    return guestServer.acknowledged().stream().map(ReceivedMail::bytes).collect(Collectors.toSet());
  }

  private static int hourOf(int meeting) {
    return meeting / 3;
  }

  private static String calendar(String user) {
    return "/dav/calendars/" + user + "/calendar/";
  }

  private static Multiset<String> uids(Collection<String> texts) {
    return texts.stream()
        .flatMap(text -> UID.matcher(text).results().limit(1))
        .map(MatchResult::group)
        .collect(Collectors.toCollection(HashMultiset::create));
  }

  @Override
  public void close() {
    guestServer.close();
  }
}
