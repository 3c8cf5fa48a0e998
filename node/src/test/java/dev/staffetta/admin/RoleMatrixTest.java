package dev.staffetta.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tries every route of the table with every role, and against another tenant. */
class RoleMatrixTest {
  @RegisterExtension static final TenantNodeFixture NODE = new TenantNodeFixture();

  private static final String PAWN = "pawn@attacker.example";
  private static final String VICTIM = "known@victim.example";

  /** Occurs in the victim's data, but in none of the attacker's requests. */
  private static final String MARKER = "confidential";

  private static List<DescribedOperation> operations;
  private static ApiClient attacker;
  private static ApiClient session;
  private static String queueId;
  private static String tokenId;

  /** A kind of caller, and what it is expected to be. */
  private record Kind(String name, ApiClient client, String role, boolean isReadOnly) {}

  @BeforeAll
  static void populate() throws Exception {
    operations = DescribedOperation.all(NODE.anonymous());
    attacker = NODE.tenant("attacker.example", "boss", "pawn");
    attacker.ok("PUT /v1/domains/attacker.example/administrators/boss@attacker.example");
    session = NODE.logIn("boss@attacker.example");
    ApiClient victim = NODE.tenant("victim.example", "known", MARKER);
    String secret = MARKER + "@victim.example";
    victim.ok("PUT /v1/domains/victim.example/administrators/" + secret);
    victim.ok("PUT /v1/aliases/team@victim.example", "{'targets':['" + secret + "']}");
    victim.ok("PUT /v1/forwards/" + VICTIM, "{'targets':['" + secret + "'],'keep':true}");
    victim.ok("PUT /v1/accounts/" + VICTIM + "/rules/" + MARKER, "{'text':'keep;'}");
    tokenId = victim.ok("POST /v1/tokens", "{'name':'" + MARKER + "'}").at("/info/id").asText();
    queueId = NODE.enqueue(secret, VICTIM);
    await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertSubmissionIsRecorded(secret));
  }

  /** The login and the first delivery attempt change the victim's state in the background. */
  private static void assertSubmissionIsRecorded(String sender) {
    ApiClient root = NODE.root();
    assertThat(root.ok("GET /v1/accounts/" + sender).hasNonNull("lastLogin")).isTrue();
    assertThat(
            root.ok("GET /v1/deliverability?domain=victim.example").at("/total/deferred").asInt())
        .isPositive();
    assertThat(root.ok("GET /v1/queue/" + queueId).path("state").asText()).isEqualTo("waiting");
  }

  /** Requests name a missing account and have a malformed body, so that few have an effect. */
  @Test
  void everyRouteAdmitsExactlyItsRoles() throws Exception {
    ApiClient own = NODE.tenant("matrix.example", "boss");
    own.ok("PUT /v1/domains/matrix.example/administrators/boss@matrix.example");
    ApiClient revoked = NODE.root().issue("{'name':'matrix-revoked'}");
    NODE.root().ok("DELETE /v1/tokens/matrix-revoked");
    List<Kind> kinds =
        List.of(
            new Kind("nobody", NODE.anonymous(), "none", true),
            new Kind("a revoked token", revoked, "none", true),
            new Kind(
                "admin-token over HTTPS",
                NODE.https().withToken(NODE.node().node().token()),
                "none",
                true),
            new Kind("metrics-token", NODE.monitor(), "monitor", true),
            new Kind(
                "a read-only domain token",
                own.issue("{'name':'r','readOnly':true}"),
                "domain-admin",
                true),
            new Kind("a domain token", own, "domain-admin", false),
            new Kind("an administrator", NODE.logIn("boss@matrix.example"), "domain-admin", false),
            new Kind(
                "a read-only cluster token",
                NODE.root().issue("{'name':'matrix-r','readOnly':true}"),
                "operator",
                true),
            new Kind(
                "a cluster token", NODE.root().issue("{'name':'matrix-w'}"), "operator", false),
            new Kind("admin-token", NODE.root(), "operator", false));
    SoftAssertions softly = new SoftAssertions();
    for (DescribedOperation operation : operations) {
      for (Kind kind : operation.role().equals("anyone") ? List.<Kind>of() : kinds) {
        String request = operation.request("ghost@matrix.example", "none");
        if (operation.domainSource().equals("query")) {
          request += "?domain=matrix.example";
        }
        if (kind.client().origin().startsWith("https") && !operation.path().startsWith("/v1/")) {
          softly.assertThat(kind.client().status(request)).as(request).isEqualTo(404);
          continue;
        }
        HttpResponse<String> response = kind.client().send(request, operation.hasBody() ? "{" : "");
        int status = response.statusCode();
        softly
            .assertThat(status == 401 || status == 403 ? status : 0)
            .as("%s by %s: %s", operation, kind.name(), response.body())
            .isEqualTo(refusal(operation, kind));
      }
    }
    softly.assertAll();
    assertThat(operations).hasSizeGreaterThan(50);
  }

  /** 0 if the caller is admitted. */
  private static int refusal(DescribedOperation operation, Kind kind) {
    if (kind.role().equals("none") || kind.role().equals("monitor")) {
      return kind.role().equals(operation.role()) ? 0 : 401;
    }
    boolean hasRole = kind.role().equals("operator") || kind.role().equals(operation.role());
    boolean isRead = operation.method().equals("GET") && operation.allowsReadOnly();
    return hasRole && (isRead || !kind.isReadOnly()) ? 0 : 403;
  }

  @Test
  void onlyTheseRoutesNeedNoCredentials() {
    assertThat(operations)
        .filteredOn(operation -> operation.role().equals("anyone"))
        .extracting(DescribedOperation::id)
        .containsExactlyInAnyOrder("checkAlive", "checkReady", "getOpenApi", "logIn", "logOut");
  }

  @Test
  void everyRouteThatNamesAnotherTenantInItsPathIsRefused() {
    SoftAssertions softly = new SoftAssertions();
    for (DescribedOperation operation : operations) {
      if (operation.path().matches(".*\\{(domain|account|address)}.*")) {
        for (String address : List.of(VICTIM, "ghost@victim.example", "ghost@unhosted.example")) {
          for (ApiClient client : List.of(attacker, session)) {
            String request = operation.request(address, "none");
            softly
                .assertThat(client.status(request, operation.bodies(PAWN).get(0)))
                .as(request)
                .isEqualTo(403);
          }
        }
      }
    }
    softly.assertAll();
  }

  /** Puts the victim's names and ids into every other place that a route has for a string. */
  @Test
  void noRouteRevealsOrChangesAnotherTenant() {
    SoftAssertions softly = new SoftAssertions();
    // It mails the address that it is given, as anybody may, which changes the victim's usage.
    Predicate<DescribedOperation> sendsMail = each -> each.id().equals("proposeRecoveryAddress");
    operations.stream().filter(sendsMail).forEach(each -> attackWithAllNames(each, softly));
    Map<String, String> before = victimState();
    assertThat(before.toString()).contains(MARKER);
    operations.stream()
        .filter(sendsMail.negate().and(each -> each.role().equals("domain-admin")))
        .forEach(each -> attackWithAllNames(each, softly));
    softly.assertThat(victimState()).isEqualTo(before);
    softly.assertAll();
  }

  private static void attackWithAllNames(DescribedOperation operation, SoftAssertions softly) {
    List<Integer> existing = attack(operation, VICTIM, softly);
    softly
        .assertThat(attack(operation, "ghost@victim.example", softly))
        .as("%s tells whether an account exists", operation)
        .isEqualTo(existing);
    for (String text : List.of("victim.example", queueId, tokenId)) {
      attack(operation, text, softly);
    }
  }

  /** Returns the statuses that say whether a request was refused, or its target not found. */
  private static List<Integer> attack(
      DescribedOperation operation, String text, SoftAssertions softly) {
    boolean isOnlyAboutPawn =
        !operation.hasBody()
            && operation.textParameters().isEmpty()
            && !operation.method().equals("GET")
            && operation.request(PAWN, "a").equals(operation.request(PAWN, "b"));
    if (isOnlyAboutPawn) {
      return List.of();
    }
    // The last parameter of a queue route is the change to make.
    String request = operation.request(PAWN, text).replace(text + "/" + text, text + "/cancel");
    List<String> requests = new ArrayList<>(List.of(request));
    for (String name : operation.textParameters()) {
      requests.add(request.replace("/queue/" + text, "/queue/cancel") + "?" + name + "=" + text);
    }
    List<Integer> statuses = new ArrayList<>();
    for (String line : requests) {
      for (String body : operation.bodies(text)) {
        HttpResponse<String> response = attacker.send(line, body);
        softly.assertThat(response.body()).as("%s %s", line, body).doesNotContain(MARKER);
        softly.assertThat(response.statusCode()).as("%s %s", line, body).isNotEqualTo(401);
        statuses.add(List.of(403, 404).contains(response.statusCode()) ? response.statusCode() : 0);
      }
    }
    return statuses;
  }

  /** The victim's state as the operator sees it by every route, without volatile fields. */
  private static Map<String, String> victimState() {
    Map<String, String> state = new TreeMap<>();
    for (DescribedOperation operation : operations) {
      boolean isStable =
          operation.allowsReadOnly() && !operation.path().matches(".*(queue|trace|usage|check).*");
      if (isStable
          && (operation.domainSource().equals("path")
              || operation.textParameters().contains("domain"))) {
        String request = operation.request(VICTIM, MARKER) + "?domain=victim.example";
        String body = NODE.root().send(request, "").body();
        // The period of this report moves on at every full hour.
        boolean isReport = operation.id().equals("getDeliverability");
        state.put(request, isReport ? body.replaceFirst("\"since\":\"[^\"]*\",", "") : body);
      }
    }
    state.put("queue", NODE.root().ok("GET /v1/queue/" + queueId).path("state").asText());
    return state;
  }
}
