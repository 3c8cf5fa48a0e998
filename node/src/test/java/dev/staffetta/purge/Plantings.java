package dev.staffetta.purge;

import static dev.staffetta.purge.PlantingSite.ACCOUNT;
import static dev.staffetta.purge.PlantingSite.DOMAIN;
import static dev.staffetta.purge.PlantingSite.NEIGHBOUR;
import static dev.staffetta.purge.PlantingSite.TIMEOUT;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import dev.staffetta.client.ImapClient;
import dev.staffetta.client.LightweightDavClient;
import dev.staffetta.client.ManageSieveClient;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.config.ListenerService;
import dev.staffetta.model.MailAddress;
import dev.staffetta.node.TestNode;
import java.io.IOException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;

/** Every kind of data that {@link PurgedDataTest} plants. Add a line for each new table. */
final class Plantings {
  /** The search index writes a block once an account has 128 messages. */
  static final int INDEXED_MESSAGES = 130;

  /** The end of a private key in PKCS#8 and Base64. */
  private static final Pattern ED25519_KEY = Pattern.compile("BQYDK2VwBCIEI[A-Za-z0-9+/]{43}");

  /** In this order. */
  static final List<Planting> ALL =
      List.of(
          Planting.of("small body", (site, marker) -> message(site, marker, "", marker)),
          Planting.of("large body", (site, marker) -> message(site, marker, "", large(marker))),
          Planting.of(
              "header",
              (site, marker) -> message(site, marker, "X-Note: " + marker + "\r\n", large(""))),
          Planting.of("keyword", Plantings::keyword),
          Planting.of("folder name", Plantings::folder),
          Planting.of("Sieve script", Plantings::script),
          Planting.of("contact", Plantings::contact),
          Planting.of("event", Plantings::event),
          Planting.notBackedUp("relayed message", Plantings::relayed),
          Planting.of("alias target", Plantings::aliasTarget),
          Planting.of("indexed message", (site, marker) -> indexed(site, ACCOUNT, marker)),
          Planting.of("deleted message of a living account", Plantings::deletedMessage),
          Planting.of("replaced password hash", (site, marker) -> replacedHash(site)),
          Planting.of("password hash", (site, marker) -> site.newPasswordHash(ACCOUNT)),
          Planting.of("DKIM key", (site, marker) -> dkimKey(site)),
          Planting.of("TOTP secret", (site, marker) -> totpSecret(site)));

  private Plantings() {}

  private static String message(PlantingSite site, String marker, String header, String body)
      throws IOException {
    // The repetition makes the store compress it.
    site.append(ACCOUNT, "", header + "Subject: a\r\n\r\n" + (body + "\r\n").repeat(3));
    return marker;
  }

  /** Several chunks, with the marker beyond the first. */
  private static String large(String marker) {
    byte[] noise = new byte[70_000];
    new Random(1).nextBytes(noise);
    return Base64.getMimeEncoder().encodeToString(noise) + "\r\n" + marker;
  }

  private static String keyword(PlantingSite site, String marker) throws IOException {
    site.append(ACCOUNT, marker, "Subject: a\r\n\r\n");
    return marker;
  }

  private static String folder(PlantingSite site, String marker) throws IOException {
    try (ImapClient imap = site.imap(ACCOUNT)) {
      imap.ok("CREATE " + marker);
    }
    return marker;
  }

  private static String script(PlantingSite site, String marker) throws IOException {
    try (ManageSieveClient sieve =
        new ManageSieveClient(site.node().port(ListenerService.SIEVE), TIMEOUT)) {
      sieve.login(ACCOUNT, TestNode.PASSWORD);
      sieve.activate("main", "if header :is \"subject\" \"" + marker + "\" { discard; }");
    }
    return marker;
  }

  private static String contact(PlantingSite site, String marker) throws Exception {
    String path = "/dav/addressbooks/" + ACCOUNT + "/contacts/a.vcf";
    site.dav().send("PUT", path, LightweightDavClient.card("a", marker)).ok();
    return marker;
  }

  private static String event(PlantingSite site, String marker) throws Exception {
    String path = "/dav/calendars/" + ACCOUNT + "/calendar/e.ics";
    String event = LightweightDavClient.event("e", Instant.now(), "LOCATION:" + marker);
    site.dav().send("PUT", path, event).ok();
    return marker;
  }

  private static String relayed(PlantingSite site, String marker) throws IOException {
    try (SmtpClient smtp = new SmtpClient(site.node().port(ListenerService.SUBMISSION), TIMEOUT)) {
      smtp.login(ACCOUNT, TestNode.PASSWORD);
      smtp.send(
          ACCOUNT,
          List.of("dave@" + PlantingSite.REMOTE_DOMAIN),
          ("From: " + ACCOUNT + "\r\n\r\n" + marker + "\r\n").getBytes(US_ASCII));
    }
    return marker;
  }

  private static String aliasTarget(PlantingSite site, String marker) {
    // Not by the admin API, whose audit log has its own retention.
    TestNode.await(
        site.node()
            .directory()
            .addAlias(
                new MailAddress("info", PlantingSite.DOMAIN),
                List.of(new MailAddress(marker, PlantingSite.REMOTE_DOMAIN))));
    return marker;
  }

  /** The marker is in too few of the block's messages for the index to rebuild it by itself. */
  private static String indexed(PlantingSite site, String address, String marker)
      throws IOException {
    try (ImapClient imap = site.imap(address)) {
      imap.append("INBOX", "", ("Subject: " + marker + "\r\n\r\n").getBytes(US_ASCII));
      for (int i = 0; i < INDEXED_MESSAGES; i++) {
        imap.append("INBOX", "", ("Subject: " + i + "\r\n\r\n").getBytes(US_ASCII));
      }
    }
    site.node().mail().contents().texts().warmUp(site.id(address));
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                DecodedFiles.of(site.data()).containing(marker).stream()
                    .anyMatch(file -> file.endsWith(".texts")));
    return marker;
  }

  private static String deletedMessage(PlantingSite site, String marker) throws IOException {
    indexed(site, NEIGHBOUR, marker);
    try (ImapClient imap = site.imap(NEIGHBOUR)) {
      String found = imap.ok("SEARCH SUBJECT " + marker).untagged().get(0);
      imap.ok("STORE " + found.replaceAll("\\D", "") + " +FLAGS.SILENT (\\Deleted)");
      imap.ok("EXPUNGE");
    }
    return marker;
  }

  private static String replacedHash(PlantingSite site) throws IOException {
    String replaced = site.newPasswordHash(NEIGHBOUR);
    site.newPasswordHash(NEIGHBOUR);
    return replaced;
  }

  private static String dkimKey(PlantingSite site) throws IOException {
    site.run("domain", "dkim", DOMAIN, "--algorithm", "ed25519", "--selector", "planted");
    return Iterables.getOnlyElement(DecodedFiles.of(site.data()).matches(ED25519_KEY));
  }

  private static String totpSecret(PlantingSite site) {
    return TestNode.await(site.node().mail().twoFactorAuth().enrol(site.id(ACCOUNT))).secret();
  }
}
