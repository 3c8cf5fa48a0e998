package dev.staffetta.isolation.matrix;

import static dev.staffetta.isolation.matrix.Scene.Step.EVENT;

import dev.staffetta.admin.ApiClient;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.awaitility.Awaitility;

/** Something that an operator does to an account: one column of the matrix. */
record AccountEvent(String title, Consumer<Scene> action, Optional<Consumer<Scene>> undo) {
  private static final String NEW_PASSWORD = "another-good-password";
  private static final String PASSWORD_BODY = "{'password':'" + NEW_PASSWORD + "'}";

  static final AccountEvent SUSPENSION =
      new AccountEvent("suspension", AccountEvent::suspend, Optional.of(AccountEvent::resume));

  static final List<AccountEvent> ALL =
      List.of(
          new AccountEvent("new password", scene -> changePassword(scene, true)),
          new AccountEvent("handover", scene -> changePassword(scene, false)),
          new AccountEvent("secure", AccountEvent::secure),
          SUSPENSION,
          new AccountEvent(
              "rename", scene -> rename(scene, "anna"), Optional.of(scene -> rename(scene, "ann"))),
          new AccountEvent("recreated", AccountEvent::recreate),
          new AccountEvent("new tenant", AccountEvent::passDomainOn));

  /** No column of its own: it ends everything. */
  static final AccountEvent OFFBOARDING =
      new AccountEvent("offboarding", AccountEvent::offboard, Optional.of(AccountEvent::takeBack));

  private AccountEvent(String title, Consumer<Scene> action) {
    this(title, action, Optional.empty());
  }

  private static void changePassword(Scene scene, boolean isSameUser) {
    scene
        .operator(EVENT)
        .ok("PUT " + scene.accountPath() + "/password?same-user=" + isSameUser, PASSWORD_BODY);
    scene.password = NEW_PASSWORD;
  }

  private static void secure(Scene scene) {
    scene.findings =
        scene
            .operator(EVENT)
            .ok("POST " + scene.accountPath() + "/secure", PASSWORD_BODY)
            .path("findings")
            .toString();
    scene.password = NEW_PASSWORD;
  }

  private static void suspend(Scene scene) {
    scene.operator(EVENT).ok("PUT " + scene.accountPath() + "/suspension", "{}");
  }

  private static void resume(Scene scene) {
    scene.operator(EVENT).ok("DELETE " + scene.accountPath() + "/suspension");
  }

  private static void offboard(Scene scene) {
    String path = scene.accountPath() + "/offboarding";
    scene.operator(EVENT).ok("PUT " + path, "{}");
    Awaitility.await()
        .atMost(Scene.TIMEOUT)
        .until(() -> scene.operator(EVENT).ok("GET " + path).get("state").asText().equals("done"));
  }

  private static void takeBack(Scene scene) {
    resume(scene);
    changePassword(scene, true);
  }

  private static void rename(Scene scene, String localPart) {
    String address = localPart + "@" + scene.domain;
    scene.operator(EVENT).ok("POST " + scene.accountPath() + "/rename", "{'to':'" + address + "'}");
    scene.address = address;
  }

  private static void recreate(Scene scene) {
    scene.operator(EVENT).ok("DELETE " + scene.accountPath());
    scene.password = NEW_PASSWORD;
    scene.addAccount(EVENT, scene.address, scene.password);
  }

  private static void passDomainOn(Scene scene) {
    ApiClient operator = scene.operator(EVENT);
    operator.ok("DELETE " + scene.accountPath());
    operator.ok("DELETE /v1/accounts/" + scene.colleague);
    operator.ok("DELETE /v1/domains/" + scene.domain);
    scene.password = NEW_PASSWORD;
    scene.addDomain(EVENT);
  }
}
