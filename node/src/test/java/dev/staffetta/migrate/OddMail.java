package dev.staffetta.migrate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.RealisticMail;
import dev.staffetta.imap.grammar.ModifiedUtf7;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;

/** Fills an IMAP account with odd folder names, flags and messages, and gaps between its UIDs. */
final class OddMail {
  static final List<String> FOLDERS =
      List.of(
          "INBOX",
          "Sent Items",
          "Entwürfe/日本語 😀",
          "R&D/a b/deep",
          "R&D",
          "it's (#1) [x]",
          "say \"hi\"");

  private static final List<String> FLAGS =
      List.of(
          "\\Seen",
          "\\Answered",
          "\\Flagged",
          "\\Draft",
          "$Forwarded",
          "$Label1",
          "NonJunk",
          "a.b/c+d=e",
          "~x'y");

  private static final List<String> TEXTS =
      List.of(
          "Subject: from lines\r\n\r\nFrom here\r\n\r\nFrom a@b.example Mon Jan  1 00:00:00 2024\r\n>From x\r\n>>From y\r\nFro\r\n",
          "Subject: blank end\r\n\r\n.\r\n..\r\n\r\n\r\n",
          "Subject: only a header\r\n\r\n",
          "Subject: the same twice\r\n\r\nsame\r\n",
          "Subject: the same twice\r\n\r\nsame\r\n",
          "Subject: 8 bit\r\nContent-Type: text/plain; charset=latin1\r\n\r\ngrüße\r\n",
          "Subject: long line\r\n\r\n" + "x".repeat(70_000) + "From y\r\n",
          "Subject: large\r\n\r\n" + "0123456789\r\n".repeat(30_000));

  private OddMail() {}

  /** Appends a fifth more than {@code count}, and expunges those again. */
  static void fill(ImapClient imap, String prefix, String delimiter, int count) throws IOException {
    Random random = new Random(35);
    for (String folder : FOLDERS) {
      String name =
          folder.equals("INBOX")
              ? folder
              : MailSnapshot.quoted(prefix + ModifiedUtf7.encode(folder).replace("/", delimiter));
      imap.command("CREATE " + name);
      if (!imap.command("STATUS " + name + " (MESSAGES)").tagged().startsWith("OK")) {
        // Cyrus allows fewer characters in names.
        System.out.println("the server refuses the folder " + name);
        name = prefix + "Folder" + FOLDERS.indexOf(folder);
        imap.ok("CREATE " + name);
      }
      int kept = folder.equals("INBOX") ? count - (FOLDERS.size() - 1) * (count / 12) : count / 12;
      imap.append(name, "\\Deleted", "Subject: gone\r\n\r\n".getBytes(UTF_8));
      for (int i = 0; i < kept; i++) {
        String flags =
            FLAGS.stream().filter(flag -> random.nextInt(4) == 0).collect(Collectors.joining(" "));
        String date =
            String.format(
                Locale.ROOT, "%02d-Mar-%d 12:%02d:07 -0330", 1 + i % 28, 1975 + i % 50, i % 60);
        byte[] message =
            i < TEXTS.size()
                ? TEXTS.get(i).getBytes(ISO_8859_1)
                : RealisticMail.message(random, 600 + random.nextInt(6000));
        imap.append(name, flags, date, message);
        if (i % 5 == 0 || i == kept - 1) {
          imap.append(name, "\\Deleted", "Subject: gone\r\n\r\n".getBytes(UTF_8));
        }
      }
      imap.ok("SELECT " + name);
      imap.ok("EXPUNGE");
      imap.ok("STORE 1 +FLAGS.SILENT (" + (folder.equals("R&D") ? "\\Deleted" : "\\Seen") + ")");
      imap.ok("UNSELECT");
      if (folder.length() % 2 == 1) {
        imap.ok("SUBSCRIBE " + name);
      }
    }
    imap.ok("CREATE " + prefix + "Empty");
  }
}
