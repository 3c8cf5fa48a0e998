package dev.staffetta.released;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.client.ImapClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An account as an IMAP client sees it: folder identifiers, subscriptions, and each message's
 * flags, date, size and hash prefix.
 */
final class MailListing {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Pattern NAME = Pattern.compile("(\"(?:[^\"\\\\]|\\\\.)*\"|[^ ]+)$");
  private static final Pattern MESSAGE =
      Pattern.compile(
          "UID (\\d+) FLAGS \\((.*?)\\) INTERNALDATE \"(.*?)\" RFC822.SIZE (\\d+) BODY\\[\\]"
              + " \\{(\\d+)\\}");
  private static final ObjectMapper JSON = new ObjectMapper();

  private MailListing() {}

  /** Lists one account over IMAP. */
  static ObjectNode of(int imapPort, String user, String password) throws IOException {
    try (ImapClient imap = new ImapClient(imapPort, TIMEOUT)) {
      imap.login(user, password);
      ObjectNode all = JSON.createObjectNode();
      for (String response : imap.ok("LIST \"\" \"*\"").untagged()) {
        if (response.contains("\\Noselect")) {
          continue;
        }
        String folder = name(response);
        ArrayNode listed = all.putArray(folder);
        listed.add(status(imap, folder));
        listed.add(messages(imap, folder));
      }
      ArrayNode subscribed = all.putArray("subscribed");
      imap.ok("LSUB \"\" \"*\"").untagged().stream()
          .map(MailListing::name)
          .sorted()
          .forEach(subscribed::add);
      return all;
    }
  }

  /** The last word of a LIST or LSUB response, as the server wrote it. */
  static String name(String response) {
    Matcher name = NAME.matcher(response);
    if (!name.find()) {
      throw new IllegalArgumentException("no folder's name in " + response);
    }
    return name.group(1);
  }

  private static String status(ImapClient imap, String folder) throws IOException {
    String items = "UIDNEXT UIDVALIDITY HIGHESTMODSEQ MAILBOXID";
    String response = imap.ok("STATUS " + folder + " (" + items + ")").untagged().get(0);
    return response.substring(response.indexOf("UIDNEXT"));
  }

  private static ObjectNode messages(ImapClient imap, String folder) throws IOException {
    imap.ok("EXAMINE " + folder);
    ObjectNode messages = JSON.createObjectNode();
    List<String> responses =
        imap.ok("UID FETCH 1:* (UID FLAGS INTERNALDATE RFC822.SIZE BODY.PEEK[])").untagged();
    for (String response : responses) {
      Matcher found = MESSAGE.matcher(response);
      if (found.find()) {
        ArrayNode message = messages.putArray(found.group(1));
        ArrayNode flags = message.addArray();
        Arrays.stream(found.group(2).split(" "))
            .filter(flag -> !flag.isEmpty() && !flag.equals("\\Recent"))
            .sorted()
            .forEach(flags::add);
        message.add(found.group(3));
        message.add(Integer.parseInt(found.group(4)));
        int length = Integer.parseInt(found.group(5));
        message.add(hash(response.substring(found.end(), found.end() + length)));
      }
    }
    return messages;
  }

  private static String hash(String content) {
    try {
      byte[] whole =
          MessageDigest.getInstance("SHA-256")
              .digest(content.getBytes(StandardCharsets.ISO_8859_1));
      return HexFormat.of().formatHex(whole, 0, 8);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
