package dev.staffetta.isolation.matrix;

import static dev.staffetta.isolation.matrix.Scene.Step.CREATE;
import static dev.staffetta.isolation.matrix.Scene.Step.USE;
import static dev.staffetta.isolation.matrix.Scene.isAccepted;

import dev.staffetta.client.ImapClient;
import dev.staffetta.config.ListenerService;
import dev.staffetta.isolation.matrix.Credential.Probe;
import dev.staffetta.node.TestNode;
import java.io.IOException;
import java.util.List;

/** The rows that pass the account's mail on. */
final class Copies {
  private Copies() {}

  /** Clients add it, so it works as long as a client can read it. */
  static Probe bcc(Scene scene) {
    String id = scene.jmap(CREATE, "Identity/get", "'ids':null").at("/list/0/id").asText();
    scene.jmap(
        CREATE,
        "Identity/set",
        "'update':{'" + id + "':{'bcc':[{'email':'copy@remote.example'}]}}");
    return () ->
        isAccepted(scene.user(USE).send("GET /jmap/session", ""))
            && scene
                .jmap(USE, "Identity/get", "'ids':null")
                .toString()
                .contains("copy@remote.example");
  }

  static Probe forward(Scene scene) {
    scene
        .operator(CREATE)
        .ok(
            "PUT /v1/forwards/" + scene.address,
            "{'targets':['forward@remote.example'],'keep':true}");
    return relayedTo(scene, "forward@remote.example");
  }

  static Probe redirect(Scene scene) {
    scene.addToScript("redirect :copy \"redirect@remote.example\";");
    return relayedTo(scene, "redirect@remote.example");
  }

  static Probe sharedFolder(Scene scene) throws IOException {
    try (ImapClient imap = colleague(scene, CREATE)) {
      imap.ok("CREATE Drop");
      imap.ok("SETACL Drop " + scene.address + " lip");
    }
    scene.addToScript("fileinto :copy \"Other Users/" + scene.colleague + "/Drop\";");
    return () -> {
      try (ImapClient imap = colleague(scene, USE)) {
        List<String> before = imap.command("STATUS Drop (MESSAGES)").untagged();
        scene.deliver();
        return Scene.happens(
            () -> !imap.command("STATUS Drop (MESSAGES)").untagged().equals(before));
      }
    };
  }

  private static Probe relayedTo(Scene scene, String recipient) {
    return () -> {
      String subject = scene.deliver();
      return Scene.happens(
          () ->
              scene.site.sink.received().stream()
                  .anyMatch(
                      mail ->
                          mail.recipients().contains(recipient) && mail.bytes().contains(subject)));
    };
  }

  private static ImapClient colleague(Scene scene, Scene.Step step) throws IOException {
    ImapClient imap = new ImapClient(scene.node(step).port(ListenerService.IMAP), Scene.TIMEOUT);
    imap.login(scene.colleague, TestNode.PASSWORD);
    return imap;
  }
}
