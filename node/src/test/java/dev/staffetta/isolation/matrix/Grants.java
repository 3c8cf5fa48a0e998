package dev.staffetta.isolation.matrix;

import static dev.staffetta.isolation.matrix.Scene.Step.CREATE;
import static dev.staffetta.isolation.matrix.Scene.Step.USE;
import static dev.staffetta.isolation.matrix.Scene.isAccepted;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.admin.ApiClient;
import dev.staffetta.isolation.matrix.Credential.Probe;

/** The rows by which others read the account's calendar. */
final class Grants {
  private Grants() {}

  static Probe calendarLink(Scene scene) {
    String path =
        changeCalendar(scene, "publish", "'isFreeBusyOnly':false").at("/link/path").asText();
    return () -> isAccepted(scene.web(USE).send("GET " + path, ""));
  }

  static Probe calendarGrant(Scene scene) {
    changeCalendar(scene, "share", "'permission':'READ','address':'" + scene.colleague + "'");
    return () -> {
      ApiClient colleague = scene.web(USE).with("Cookie", scene.logIn(USE, scene.colleague));
      return calendars(colleague).size() > 1;
    };
  }

  private static JsonNode changeCalendar(Scene scene, String operation, String fields) {
    ApiClient browser = scene.web(CREATE).with("Cookie", scene.logIn(CREATE, scene.address));
    String calendar = calendars(browser).at("/0/id").asText();
    return browser.ok(
        "POST /calendar/" + operation, "{'calendar':'%s',%s}".formatted(calendar, fields));
  }

  private static JsonNode calendars(ApiClient browser) {
    return browser.ok("POST /calendar/calendars", "{}").path("calendars");
  }
}
