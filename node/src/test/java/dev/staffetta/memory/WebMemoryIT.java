package dev.staffetta.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.common.base.Splitter;
import com.google.common.reflect.ClassPath;
import dev.staffetta.jmap.JmapMethod;
import dev.staffetta.jmap.server.JmapMethodRegistry;
import dev.staffetta.web.WebRoute;
import dev.staffetta.web.calendar.CalendarApi;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Three accounts send the largest web requests at once, each by another transport, to a node with a
 * small heap. {@code -Dloads=PATTERN} selects among the loads by name.
 */
@ExtendWith(SmallHeapNode.Shared.class)
final class WebMemoryIT {
  private static final Pattern REFUSAL =
      Pattern.compile("^503 |serverUnavailable|may take at most \\d+ MiB|maxConcurrentRequests");

  /** These read no body, and their responses do not grow with an account's mail or contacts. */
  private static final Set<String> ROUTES_WITHOUT_BODIES =
      Set.of(
          "AccountStatusRoute",
          "AcmeChallengeRoute",
          "AppleProfileRoute",
          "BrandingRoute",
          "HttpsRedirectRoute",
          "JmapEventSourceRoute",
          "JmapSessionRoute",
          "JmapUnsubscribeRoute",
          "MtaStsPolicyRoute",
          "OwnDomainRoute",
          "OwnSessionsRoute",
          "ThunderbirdAutoconfigRoute",
          "WebAppRoute",
          "WebmailRoute");

  /** These are covered by the routes, methods or reports that they dispatch to. */
  private static final Set<String> DISPATCHERS =
      Set.of(
          "RootRoute",
          "JmapRoutes",
          "JmapApiRoute",
          "JmapWebSocketRoute",
          "DavRoute",
          "REPORT",
          "AdminConsoleRoute");

  private static final List<WebUser> USERS = new ArrayList<>();

  @BeforeAll
  static void fill(SmallHeapNode node) throws Exception {
    List<WebLoad> fills =
        WebLoad.table().stream().filter(load -> load.covers().equals("fill")).toList();
    for (WebUser.Transport transport : WebUser.Transport.values()) {
      WebUser user = new WebUser(node, transport);
      user.fill(fills, 100);
      USERS.add(user);
    }
  }

  @Test
  void everyMethodAndRouteHasALoad() throws Exception {
    Set<String> all = new HashSet<>(davMethodsAndReports());
    JmapMethodRegistry.ALL.forEach(method -> all.add(method.name()));
    ClassPath.from(WebRoute.class.getClassLoader())
        .getTopLevelClassesRecursive("dev.staffetta.web")
        .stream()
        .map(ClassPath.ClassInfo::load)
        .filter(
            type ->
                WebRoute.class.isAssignableFrom(type) && !Modifier.isAbstract(type.getModifiers()))
        .forEach(type -> all.add(type.getSimpleName()));
    all.removeAll(ROUTES_WITHOUT_BODIES);
    all.removeAll(DISPATCHERS);
    assertThat(all).contains("MKCALENDAR", "POST", "sync-collection", "LoginRoute");
    loads().forEach(load -> all.remove(load.covers()));
    assertThat(all).isEmpty();
  }

  @TestFactory
  Stream<DynamicTest> theHeaviestRequestsAreServedOrRefused(SmallHeapNode node) throws Exception {
    return tests(node, WebLoad::isQuick);
  }

  @Tag("release")
  @TestFactory
  Stream<DynamicTest> allOtherRequestsAreServedOrRefused(SmallHeapNode node) throws Exception {
    return tests(node, load -> !load.isQuick());
  }

  @Test
  void aBurstOfCardsOnOneConnectionIsQueued(SmallHeapNode node) throws Exception {
    WebUser user = USERS.get(List.of(WebUser.Transport.values()).indexOf(WebUser.Transport.HTTP_2));
    String put =
        "PUT $BOOK/burst BEGIN:VCARD~VERSION:3.0~UID:burst~FN:B~NOTE:<<1400*$LINE~ >>x~END:VCARD~";
    WebUser.Request request = user.prepare(new WebLoad("", 1, "", put));
    assertThat(user.send(request, 0)).startsWith("201");
    assertThat(node.runAtOnce(60, index -> user.send(request, index)))
        .allMatch(outcome -> outcome.startsWith("204"));
  }

  @Test
  void clientsThatStallDoNotLockOthersOut(SmallHeapNode node) throws Exception {
    WebUser stalling = USERS.get(0);
    WebUser other = USERS.get(1);
    WebLoad draft = load("*Email/set draft");
    HttpResponse<InputStream> unread = stalling.start(stalling.prepare(load("*Email/get")), 0);
    try (InputStream body = unread.body()) {
      assertThat(unread.statusCode()).isEqualTo(200);
      node.assertServesAnotherUser();
      assertThat(other.send(other.prepare(draft), 0)).matches(draft::isSuccess);
      assertThatIOException().isThrownBy(() -> body.transferTo(OutputStream.nullOutputStream()));
    }
    HttpRequest login = stalling.web().request("/jmap/api").build();
    try (Socket socket =
        stalling
            .web()
            .http()
            .sslContext()
            .getSocketFactory()
            .createSocket("localhost", login.uri().getPort())) {
      String start =
          "POST /jmap/api HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
              + "Content-Length: 10000000\r\nAuthorization: "
              + login.headers().firstValue("Authorization").orElseThrow()
              + "\r\n\r\n"
              + " ".repeat(100_000);
      awaitReservedBytes(node, bytes -> bytes < 1 << 20);
      socket.getOutputStream().write(start.getBytes(StandardCharsets.US_ASCII));
      awaitReservedBytes(node, bytes -> bytes > 50 << 20);
      node.assertServesAnotherUser();
      assertThat(other.send(other.prepare(draft), 0)).matches(draft::isSuccess);
    }
  }

  private static Stream<DynamicTest> tests(SmallHeapNode node, Predicate<WebLoad> isWanted)
      throws Exception {
    Pattern selected = Pattern.compile(System.getProperty("loads", ""));
    return loads().stream()
        .filter(load -> isWanted.test(load) && selected.matcher(load.name()).find())
        .map(load -> dynamicTest(load.name(), () -> run(node, load)));
  }

  private static void run(SmallHeapNode node, WebLoad load) throws Exception {
    List<WebUser.Request> requests = USERS.stream().map(user -> user.prepare(load)).toList();
    int users = USERS.size();
    long start = System.nanoTime();
    List<String> outcomes =
        node.runAtOnce(
            users * load.perAccount(),
            index -> USERS.get(index % users).send(requests.get(index % users), index / users));
    System.out.printf(
        "%s: %d of %d served in %d ms%n",
        load,
        outcomes.stream().filter(load::isSuccess).count(),
        outcomes.size(),
        (System.nanoTime() - start) / 1_000_000);
    assertThat(
            outcomes.stream().filter(REFUSAL.asPredicate().or(load::isExpected).negate()).findAny())
        .isEmpty();
    assertThat(outcomes.stream().anyMatch(load::isSuccess))
        .as("a success among %s", Set.copyOf(outcomes).stream().limit(3).toList())
        .isTrue();
    awaitReservedBytes(node, bytes -> bytes < 1 << 20);
  }

  private static void awaitReservedBytes(SmallHeapNode node, Predicate<Long> isReached) {
    Pattern gauge = Pattern.compile("staffetta_memory\\w+\\{use=\"http\"} (\\S+)");
    Awaitility.await()
        .until(
            () ->
                gauge
                    .matcher(node.admin().send("GET /metrics", "").body())
                    .results()
                    .map(found -> (long) Double.parseDouble(found.group(1)))
                    .findFirst()
                    .orElseThrow(),
            isReached);
  }

  private static WebLoad load(String name) throws IOException {
    return WebLoad.table().stream()
        .filter(load -> load.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static List<WebLoad> loads() throws Exception {
    List<WebLoad> loads = new ArrayList<>(WebLoad.table());
    loads.removeIf(load -> load.covers().equals("fill"));
    JmapMethodRegistry.ALL.stream()
        .map(JmapMethod::name)
        .map(WebLoad::ofStandardMethod)
        .forEach(loads::addAll);
    Field operations = CalendarApi.class.getDeclaredField("operations");
    operations.setAccessible(true);
    ((Map<?, ?>) operations.get(new CalendarApi(null, null, null, null)))
        .keySet()
        .forEach(operation -> loads.add(WebLoad.ofCalendarOperation(operation.toString())));
    return loads;
  }

  /** As the node itself lists them. */
  private static Set<String> davMethodsAndReports() throws Exception {
    Set<String> names = new HashSet<>();
    WebUser user = USERS.get(0);
    for (String path :
        List.of(
            "$BOOK/",
            "$CAL/",
            "/dav/calendars/$USER/outbox/",
            "/dav/principals/",
            "/dav/principals/$USER/")) {
      HttpResponse<InputStream> options =
          user.start(user.prepare(new WebLoad("", 1, "", "OPTIONS " + path)), 0);
      options.body().close();
      Splitter.on(", ")
          .split(options.headers().firstValue("Allow").orElseThrow())
          .forEach(names::add);
      String propfind =
          "PROPFIND "
              + path
              + " <d:propfind><d:prop><d:supported-report-set/></d:prop></d:propfind>";
      try (InputStream reports =
          user.start(user.prepare(new WebLoad("", 1, "", propfind)), 0).body()) {
        Pattern.compile("[<:]report><(?:\\w+:)?([\\w-]+)")
            .matcher(new String(reports.readAllBytes(), StandardCharsets.UTF_8))
            .results()
            .forEach(found -> names.add(found.group(1)));
      }
    }
    return names;
  }
}
