package dev.staffetta.web.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.staffetta.client.ImapClient;
import dev.staffetta.config.ListenerService;
import dev.staffetta.node.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An account with random conversations that span folders, filled and read over IMAP. */
final class ThreadedAccount implements AutoCloseable {
  /** The first is longer than the 1,000 messages that one JMAP call may name. */
  private static final int[] LENGTHS = {1010, 25, 25, 8, 5, 3, 2, 2, 1, 1};

  private static final List<String> FOLDERS =
      List.of("INBOX", "Offers", "Sent", "Archive", "Junk", "Trash");
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("dd-MMM-yyyy HH:mm:ss '+0000'", Locale.ENGLISH);
  private static final Pattern FETCHED = Pattern.compile("INTERNALDATE \"([^\"]+)\"");

  /** Its time identifies it. */
  record Message(LocalDateTime time, String subject, boolean isFromShop, boolean isStarred) {
    static final Comparator<Message> BY_TIME = Comparator.comparing(Message::time);
  }

  record Copy(String folder, Message message) {
    boolean isDiscarded() {
      return folder.equals("Junk") || folder.equals("Trash");
    }
  }

  private final ImapClient imap;
  private final Map<String, Message> messagesByDate = new HashMap<>();

  ThreadedAccount(TestNode node, String user, Random random) throws IOException {
    imap = new ImapClient(node.port(ListenerService.IMAP), Duration.ofMinutes(2));
    imap.login(user, BrowserClusterFixture.PASSWORD);
    imap.ok("CREATE Offers");
    Map<String, StringBuilder> appends = new HashMap<>();
    for (int thread = 0; thread < LENGTHS.length; thread++) {
      for (int i = 0; i < LENGTHS[thread]; i++) {
        // No time is near New Year, so the browser's time zone does not matter.
        LocalDateTime time =
            LocalDateTime.of(2021 + random.nextInt(5), 6, 10, 0, 0)
                .plusMinutes(messagesByDate.size());
        Message message =
            new Message(
                time,
                "Topic " + (char) ('A' + thread),
                random.nextInt(4) > 0,
                random.nextInt(5) == 0);
        messagesByDate.put(DATE.format(time), message);
        boolean isInInbox = random.nextInt(10) < (thread == 0 ? 8 : 3);
        String folder = isInInbox ? "INBOX" : FOLDERS.get(random.nextInt(FOLDERS.size()));
        String text =
            "From: %s@posta.example\r\nSubject: %s\r\nMessage-ID: <%d.%d@x>\r\nReferences: <%d@x>\r\n\r\nText.\r\n"
                .formatted(
                    message.isFromShop() ? "shop" : "lea", message.subject(), thread, i, thread);
        appends
            .computeIfAbsent(folder, name -> new StringBuilder("APPEND " + name))
            .append(
                " (\\Seen%s) \"%s\" {%d+}\r\n%s"
                    .formatted(
                        message.isStarred() ? " \\Flagged" : "",
                        DATE.format(time),
                        text.getBytes(UTF_8).length,
                        text));
        if (messagesByDate.size() % 100 == 0) {
          send(appends);
        }
      }
    }
    send(appends);
    // As filters and other clients leave them: some messages are in two folders.
    for (String folder : List.of("INBOX", "Offers")) {
      List<Message> messages = select(folder);
      for (int i = Math.max(0, messages.size() - 40); i < messages.size(); i += 2) {
        imap.ok("COPY " + (i + 1) + " " + FOLDERS.get(3 + random.nextInt(3)));
      }
    }
  }

  private void send(Map<String, StringBuilder> appends) throws IOException {
    for (StringBuilder command : appends.values()) {
      imap.ok(command.toString());
    }
    appends.clear();
  }

  Set<Copy> copies() throws IOException {
    Set<Copy> copies = new HashSet<>();
    for (String folder : FOLDERS) {
      select(folder).forEach(message -> copies.add(new Copy(folder, message)));
    }
    return copies;
  }

  void expunge(Set<Copy> copies) throws IOException {
    for (Copy copy : copies) {
      imap.ok(
          "STORE " + (select(copy.folder()).indexOf(copy.message()) + 1) + " +FLAGS (\\Deleted)");
      imap.ok("EXPUNGE");
    }
  }

  private List<Message> select(String folder) throws IOException {
    imap.ok("SELECT " + folder);
    List<Message> messages = new ArrayList<>();
    for (String line : imap.ok("UID FETCH 1:* INTERNALDATE").untagged()) {
      Matcher date = FETCHED.matcher(line);
      if (date.find()) {
        messages.add(messagesByDate.get(date.group(1)));
      }
    }
    return messages;
  }

  @Override
  public void close() throws IOException {
    imap.close();
  }
}
