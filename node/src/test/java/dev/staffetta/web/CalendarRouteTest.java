package dev.staffetta.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import dev.staffetta.dav.DavPaths;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Webmail's calendar routes, on a real node. */
class CalendarRouteTest {
  private static final String TIME = "'time':{'start':'2047-03-04T09:00','end':'2047-03-04T10:00'}";
  private static final ConditionFactory SOON = Awaitility.await().atMost(Duration.ofMinutes(1));
  private static DavNode node;

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    node = DavNode.start(data);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void onlyWebmailsOwnRequestsAreAdmitted() throws Exception {
    assertThat(send(user("later"), "calendars", "'accountId':'Aearlier'").statusCode())
        .isEqualTo(403);
    WebClient web = node.web();
    HttpRequest.Builder request =
        web.anonymous("/calendar/calendars")
            .header("Cookie", user("origin").cookie())
            .POST(HttpRequest.BodyPublishers.noBody());
    assertThat(web.send(request).statusCode()).isEqualTo(200);
    assertThat(web.send(request.header("Sec-Fetch-Site", "same-site")).statusCode()).isEqualTo(401);
    assertThat(web.send(web.request("/calendar/export?calendar=calendar")).statusCode())
        .isEqualTo(403);
  }

  @Test
  void aSplitAndAMoveReachTheAttendeeAndAStaleEditChangesNothing() throws Exception {
    BrowserSession host = user("host");
    BrowserSession guest = user("guest");
    create(
        host,
        "a",
        "'title':'Old','rule':'FREQ=DAILY;COUNT=3','invite':[{'email':'guest@example.com'}]");
    awaitField(guest, "title", "Old", "Old", "Old");
    String stale = reference(events(host, "calendar").get(0));
    saveLatest(host, 1, "'scope':'FOLLOWING','changes':{'title':'New'}");
    assertThat(send(host, "delete", stale + "'scope':'ALL'").statusCode()).isEqualTo(412);
    awaitField(guest, "title", "Old", "New", "New");

    saveLatest(guest, 2, "'scope':'THIS','changes':{'answer':'DECLINED'}");
    awaitField(guest, "answer", "NEEDS-ACTION", "NEEDS-ACTION", "DECLINED");
    SOON.untilAsserted(
        () ->
            assertThat(
                    call(host, "event", reference(events(host, "calendar").get(2)) + "'scope':''")
                        .at("/attendees/0/status")
                        .asText())
                .isEqualTo("DECLINED"));
    call(host, "create-calendar", "'uid':'work','name':'Work'");
    saveLatest(host, 1, "'scope':'ALL','changes':{'calendar':'work','title':'Moved'}");
    assertThat(events(host, "work")).hasSize(2);
    awaitField(guest, "title", "Old", "Moved", "Moved");
  }

  @Test
  void aColleagueGetsOnlyWhatIsGranted() throws Exception {
    BrowserSession owner = user("owner");
    BrowserSession reader = user("reader");
    create(owner, "a", "'title':'Open','reminders':[5]");
    create(owner, "b", "'title':'Secret','isPrivate':true");
    String share = "'calendar':'calendar','address':'reader@example.com','permission':";
    call(owner, "share", share + "'READ'");
    SOON.until(() -> call(reader, "calendars", "").get("calendars").size() == 2);
    String id = call(reader, "calendars", "").at("/calendars/1/id").asText();
    assertThat(List.of(events(reader, id).toString(), export(reader, id).body()))
        .allSatisfy(text -> assertThat(text).contains("Open").doesNotContain("Secret"));
    call(
        reader,
        "save",
        reference(events(reader, id).get(0)) + "'scope':'ALL','changes':{'reminders':[30]}");
    assertThat(export(reader, id).body()).contains("-PT30M").doesNotContain("-PT5M");
    assertThat(export(owner, "calendar").body()).contains("-PT5M").doesNotContain("-PT30M");

    String fields =
        reference(events(reader, id).get(0))
            + "'scope':'ALL','uid':'c','changes':{'title':'Mine',"
            + TIME
            + "},'address':'reader@example.com','permission':'WRITE','text':'"
            + file("UID:c\\nDTSTART:20470305")
            + "'";
    List<String> forbidden =
        List.of(
            "save",
            "delete",
            "create",
            "import",
            "check-rooms",
            "share",
            "sharing",
            "publish",
            "unpublish");
    for (String operation : forbidden) {
      assertThat(send(reader, operation, fields).statusCode()).as(operation).isEqualTo(403);
    }
    call(owner, "share", share + "'FREE_BUSY'");
    SOON.untilAsserted(
        () -> assertThat(events(reader, id).toString()).contains("T09:00").doesNotContain("Open"));
    call(owner, "share", share + "'NONE'");
    SOON.until(() -> events(reader, id).isEmpty());
    for (String operation :
        Stream.concat(forbidden.stream(), Stream.of("event", "update-calendar", "delete-calendar"))
            .toList()) {
      assertThat(send(reader, operation, fields).statusCode()).as(operation).isEqualTo(404);
    }
    assertThat(export(reader, id).statusCode()).isEqualTo(404);
  }

  @Test
  void anImportInvitesNobodyAndReportsWhatItSkips() throws Exception {
    BrowserSession importer = user("importer");
    BrowserSession colleague = user("colleague");
    String request =
        "'calendar':'calendar','text':'"
            + file(
                "UID:1\\nDTSTART:20470305T090000Z\\nORGANIZER:mailto:importer@example.com\\nATTENDEE:mailto:colleague@example.com",
                "UID:2\\nSUMMARY:No time")
            + "'";
    assertThat(call(importer, "import", request).get("imported").asInt()).isEqualTo(1);
    assertThat(call(importer, "import", request).findValuesAsText("reason"))
        .containsExactly("DUPLICATE", "INVALID");
    // An account's invitations leave in order.
    create(importer, "a", "'title':'Later','invite':[{'email':'colleague@example.com'}]");
    awaitField(colleague, "title", "Later");
  }

  @Test
  void anAllDayEventIsBusyForTheUsersOwnDay() throws Exception {
    BrowserSession user = user("west");
    String zone = "'zone':'America/Los_Angeles',";
    call(
        user,
        "create",
        zone
            + "'calendar':'calendar','uid':'a','changes':{'time':{'start':'2047-03-04','end':'2047-03-05','isAllDay':true}}");
    assertThat(
            call(
                    user,
                    "free-busy",
                    zone + "'people':['west@example.com'],'from':'2047-03-01','to':'2047-03-08'")
                .findValuesAsText("start"))
        .containsExactly("2047-03-04T00:00");
  }

  @Test
  void aCalendarNeedsANameAndIsSharedOnlyWithColleagues() throws Exception {
    BrowserSession user = user("namer");
    for (String operation : List.of("create-calendar", "update-calendar")) {
      assertThat(send(user, operation, "'uid':'a','calendar':'calendar','name':' \\t'").body())
          .contains("'name' must be");
    }
    for (String address : List.of("namer@example.com", "no address", "nobody@example.com")) {
      String fields = "'calendar':'calendar','permission':'READ','address':'" + address + "'";
      assertThat(send(user, "share", fields).statusCode()).as(address).isEqualTo(404);
    }
  }

  private static BrowserSession user(String name) throws Exception {
    return BrowserSession.logIn(node.web(), node.newUser(name).user().address());
  }

  private static String file(String... events) {
    return Stream.of(events)
        .map(lines -> "BEGIN:VEVENT\\n" + lines + "\\nEND:VEVENT\\n")
        .collect(Collectors.joining("", "BEGIN:VCALENDAR\\n", "END:VCALENDAR\\n"));
  }

  private static void create(BrowserSession user, String uid, String changes) throws Exception {
    call(
        user,
        "create",
        "'calendar':'calendar','uid':'%s','changes':{%s,%s}".formatted(uid, TIME, changes));
  }

  /** Scheduling writes delivery statuses into the event, which changes its ETag. */
  private static void saveLatest(BrowserSession user, int index, String fields) {
    HttpResponse<String> response =
        SOON.until(
            () -> send(user, "save", reference(events(user, "calendar").get(index)) + fields),
            each -> each.statusCode() != 412);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
  }

  private static void awaitField(BrowserSession user, String field, String... expected) {
    SOON.untilAsserted(
        () ->
            assertThat(events(user, "calendar"))
                .map(event -> event.get(field).asText())
                .containsExactly(expected));
  }

  private static List<JsonNode> events(BrowserSession user, String calendar) throws Exception {
    return Streams.stream(
            call(
                    user,
                    "events",
                    "'calendars':['" + calendar + "'],'from':'2047-03-01','to':'2047-04-01'")
                .get("events"))
        .sorted(Comparator.comparing(event -> event.get("start").asText() + event.get("name")))
        .toList();
  }

  private static String reference(JsonNode event) {
    return Stream.of("calendar", "name", "etag", "instance")
        .map(field -> "'" + field + "':" + event.get(field) + ",")
        .collect(Collectors.joining());
  }

  private static HttpResponse<String> export(BrowserSession user, String calendar)
      throws Exception {
    return user.send("GET", "/calendar/export?calendar=" + DavPaths.encode(calendar), "");
  }

  private static JsonNode call(BrowserSession user, String operation, String fields)
      throws Exception {
    HttpResponse<String> response = send(user, operation, fields);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return WebClient.json(response);
  }

  private static HttpResponse<String> send(BrowserSession user, String operation, String fields)
      throws Exception {
    return user.send("POST", "/calendar/" + operation, "{" + fields + "}");
  }
}
