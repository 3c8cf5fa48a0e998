package dev.staffetta.nemesis;

import dev.staffetta.client.ImapClient;
import dev.staffetta.nemesis.load.RoundContext;
import dev.staffetta.process.CliProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Deletes a folder, and restores it into the running cluster from the continuous backup. However
 * the restore is interrupted, repeating it must bring back each message exactly once.
 */
final class RestoreProbe {
  static final String ACCOUNT = "restored@example.com";

  private static final Pattern SUBJECT = Pattern.compile("Subject: (\\S+)");
  private static final List<String> SUBJECTS =
      IntStream.range(10, 30).mapToObj(i -> "saved-" + i).toList();

  private final ScenarioContext context;
  private final BackupProof backups;
  private final String folder;
  private final Instant savedAt;
  private final List<FutureTask<Boolean>> attempts = new ArrayList<>();

  /** Fills the folder, waits until it is in the backup, and deletes it. */
  RestoreProbe(ScenarioContext context, BackupProof backups, String folder)
      throws IOException, InterruptedException {
    this.context = context;
    this.backups = backups;
    this.folder = folder;
    try (ImapClient imap = logIn()) {
      imap.ok("CREATE " + folder);
      for (String subject : SUBJECTS) {
        String message = "Subject: " + subject + "\r\n\r\n" + subject + "\r\n";
        imap.append(folder, "", message.getBytes(StandardCharsets.US_ASCII));
      }
      this.savedAt = backups.awaitShipped();
      // Or else the shipment that includes that time could have the deletion too.
      backups.awaitShipped();
      imap.ok("DELETE " + folder);
    }
  }

  /** Starts the restore through a node. */
  void begin(int node) {
    FutureTask<Boolean> attempt = new FutureTask<>(() -> restore(node));
    attempts.add(attempt);
    Thread thread = new Thread(attempt, "restore");
    thread.setDaemon(true);
    thread.start();
  }

  /** On the healthy cluster, repeats the restore if it has failed, and checks the folder. */
  void check() throws IOException, InterruptedException {
    for (FutureTask<Boolean> attempt : attempts) {
      try {
        attempt.get();
      } catch (ExecutionException interrupted) {
        restore(1);
      }
    }
    try (ImapClient imap = logIn()) {
      imap.ok("EXAMINE " + folder);
      String all = imap.ok("UID FETCH 1:* BODY.PEEK[]").untagged().toString();
      List<String> found = SUBJECT.matcher(all).results().map(m -> m.group(1)).sorted().toList();
      if (!found.equals(SUBJECTS)) {
        context.recorder().complain("the restore", "node1", folder + " has " + found);
      }
    }
  }

  private boolean restore(int node) throws IOException {
    List<String> arguments = backups.arguments("restore");
    arguments.addAll(List.of("--account", ACCOUNT, "--folder", folder, "--at", savedAt.toString()));
    CliProcess.runInThisProcess(context.cluster().process(node), arguments.toArray(String[]::new));
    return true;
  }

  private ImapClient logIn() throws IOException {
    ImapClient imap =
        new ImapClient(context.cluster().process(1).ports().imap(), RoundContext.REPLY_DEADLINE);
    imap.login(ACCOUNT, context.scene().password());
    return imap;
  }
}
