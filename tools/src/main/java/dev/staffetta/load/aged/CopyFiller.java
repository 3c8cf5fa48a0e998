package dev.staffetta.load.aged;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.staffetta.client.ImapClient;
import dev.staffetta.load.Parallel;
import java.io.IOException;
import java.time.Duration;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Fills an empty account of any IMAP server by copying a few originals. JMAP sees only the
 * originals.
 *
 * <p>A third of the originals have {@code \Deleted} while they are copied, so that one expunge in
 * each folder leaves the gaps. Not thread-safe.
 */
public final class CopyFiller {
  private static final int CONNECTIONS = 6;
  private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(5);
  private static final int MIN_ORIGINALS = 24;

  /** Dovecot's mdbox allows 32,768 copies of a message. */
  private static final int COPIES_PER_ORIGINAL = 1_000;

  private static final int MAX_PER_COPY = 16_000;
  private static final int NUMBERS_PER_STORE = 5_000;
  private static final int LAST_CHANGES = 32;
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("dd-MMM-yyyy HH:mm:ss Z", Locale.US);

  private final ImapClient imap;
  private final Random random;

  /** The original of each message in INBOX. */
  private final List<AgedMessage> inbox;

  /** The numbers of the originals whose copies are expunged. */
  private final BitSet deleted = new BitSet();

  private CopyFiller(ImapClient imap, List<AgedMessage> originals, long seed) {
    this.imap = imap;
    this.random = new Random(seed);
    this.inbox = new ArrayList<>(originals);
  }

  /** Fills several accounts at once. The two lists correspond. */
  public static void fill(
      int imapPort, List<String> addresses, String password, List<AgedAccount> accounts)
      throws IOException, InterruptedException {
    Parallel.forEach(
        addresses.size(),
        CONNECTIONS,
        i -> {
          if (accounts.get(i).size() > 0) {
            try (ImapClient imap = new ImapClient(imapPort, REPLY_TIMEOUT)) {
              imap.login(addresses.get(i), password);
              fill(imap, accounts.get(i));
            }
          }
        });
  }

  private static void fill(ImapClient imap, AgedAccount account) throws IOException {
    int count =
        Math.min(
            account.inboxSize(), Math.max(MIN_ORIGINALS, account.size() / COPIES_PER_ORIGINAL));

    List<AgedMessage> originals = account.inbox().withSize(count).messages();
    imap.ok(
        originals.stream()
            .map(CopyFiller::appendArguments)
            .collect(Collectors.joining(" ", "APPEND INBOX ", "")));
    multiply(imap, originals, account);
  }

  /**
   * Completes an account whose INBOX has the originals, and returns the original of each message in
   * INBOX.
   */
  static List<AgedMessage> multiply(
      ImapClient imap, List<AgedMessage> originals, AgedAccount account) throws IOException {
    return originals.size() == account.size()
        ? originals
        : new CopyFiller(imap, originals, account.inbox().seed()).complete(account);
  }

  private static String appendArguments(AgedMessage message) {
    String text = message.text();
    return "(%s) \"%s\" {%d+}\r\n%s"
        .formatted(
            String.join(" ", message.flags()), DATE.format(message.date()), text.length(), text);
  }

  private List<AgedMessage> complete(AgedAccount account) throws IOException {
    int originals = inbox.size();
    imap.ok("SELECT INBOX");
    markDeleted();
    copy("INBOX", account.inboxSize() - originals, inbox::addAll);
    for (AgedFolder folder : Iterables.skip(account.folders(), 1)) {
      imap.ok("CREATE " + folder.name());
      copy(folder.name(), folder.size(), copies -> {});
    }
    imap.ok("STORE 1:" + originals + " -FLAGS.SILENT (\\Deleted)");
    for (AgedFolder folder : account.folders()) {
      imap.ok("SELECT " + folder.name());
      imap.ok("CLOSE");
    }
    toggleFlag();
    inbox.subList(originals, inbox.size()).removeIf(copy -> deleted.get(copy.number()));
    return inbox;
  }

  private void markDeleted() throws IOException {
    random
        .ints(0, inbox.size())
        .distinct()
        .limit(Math.round(inbox.size() * AgedFolder.EXPUNGED_SHARE))
        .forEach(deleted::set);
    List<String> numbers = deleted.stream().mapToObj(i -> Integer.toString(i + 1)).toList();
    for (List<String> some : Lists.partition(numbers, NUMBERS_PER_STORE)) {
      imap.ok("STORE " + String.join(",", some) + " +FLAGS.SILENT (\\Deleted)");
    }
  }

  /** Copies ranges of INBOX until {@code count} of the copies will survive the expunge. */
  private void copy(String folder, int count, Consumer<List<AgedMessage>> onCopied)
      throws IOException {
    int missing = count;
    while (missing > 0) {
      int length = Math.min(inbox.size(), Math.min(MAX_PER_COPY, 2 * missing));
      int from = random.nextInt(inbox.size() - length + 1);
      int to = from;
      for (; to < from + length && missing > 0; to++) {
        missing -= deleted.get(inbox.get(to).number()) ? 0 : 1;
      }
      imap.ok("COPY %d:%d %s".formatted(from + 1, to, folder));
      onCopied.accept(List.copyOf(inbox.subList(from, to)));
    }
  }

  /**
   * Enough changes for Staffetta to write a snapshot when INBOX becomes idle, as it would have in
   * use.
   */
  private void toggleFlag() throws IOException {
    imap.ok("SELECT INBOX");
    for (int i = 0; i < LAST_CHANGES; i++) {
      imap.ok("STORE * " + (i % 2 == 0 ? "+" : "-") + "FLAGS.SILENT (\\Answered)");
    }
    imap.ok("UNSELECT");
  }
}
