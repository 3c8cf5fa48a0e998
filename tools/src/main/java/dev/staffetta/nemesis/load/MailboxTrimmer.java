package dev.staffetta.nemesis.load;

import com.google.common.base.Joiner;
import com.google.common.collect.Lists;
import dev.staffetta.nemesis.history.Attempt;
import dev.staffetta.nemesis.history.Folder;
import dev.staffetta.nemesis.history.MessageInstance;
import dev.staffetta.nemesis.history.Operation.Removal;
import dev.staffetta.nemesis.history.Outcome;
import dev.staffetta.nemesis.history.TimeSpan;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Expunges most mail between two rounds. Clients add more than they remove, so each round would
 * otherwise take longer than the last, until the disks are full. The survivors are random: some old
 * mail stays, in volumes that the next round compacts.
 */
public final class MailboxTrimmer {
  private static final String NAME = "trimmer";
  private static final int KEPT_PER_FOLDER = 10;
  private static final int UIDS_PER_COMMAND = 200;
  private static final int RETRY_MILLIS = 300;

  private final RoundContext roundContext;
  private final NodeAddress node;
  private final Random random;

  public MailboxTrimmer(RoundContext roundContext, NodeAddress node, long seed) {
    this.roundContext = roundContext;
    this.node = node;
    this.random = new Random(seed);
  }

  /** Trims every folder of every account; what still fails after the limit is a violation. */
  public void trim(Duration limit) throws InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    for (String account : roundContext.accounts()) {
      trim(account, deadline);
    }
  }

  private void trim(String account, long deadline) throws InterruptedException {
    while (true) {
      try (FolderSession session = new FolderSession(NAME, node, roundContext, account)) {
        for (String name : RoundContext.FOLDERS) {
          session.select(new Folder(account, name), false);
          List<Long> uids = new ArrayList<>(session.known());
          Collections.shuffle(uids, random);
          List<Long> surplus = uids.subList(Math.min(KEPT_PER_FOLDER, uids.size()), uids.size());
          for (List<Long> batch : Lists.partition(surplus, UIDS_PER_COMMAND)) {
            expunge(session, batch);
          }
        }
        return;
      } catch (IOException notYet) {
        if (System.nanoTime() > deadline) {
          roundContext
              .recorder()
              .complain(NAME, node.name(), account + " cannot be trimmed: " + notYet);
          return;
        }
        Thread.sleep(RETRY_MILLIS);
      }
    }
  }

  private void expunge(FolderSession session, List<Long> uids) throws IOException {
    String set = Joiner.on(',').join(uids);
    session.ok("UID STORE " + set + " +FLAGS.SILENT (\\Deleted)");
    long began = roundContext.recorder().now();
    Outcome outcome = Outcome.UNKNOWN;
    try {
      session.ok("UID EXPUNGE " + set);
      outcome = Outcome.DONE;
    } finally {
      Attempt attempt =
          new Attempt(
              NAME, node.name(), new TimeSpan(began, roundContext.recorder().now()), outcome);
      for (long uid : uids) {
        MessageInstance instance = new MessageInstance(session.folder(), uid);
        roundContext.recorder().add(new Removal(attempt, instance, session.token(uid), "EXPUNGE"));
      }
    }
  }
}
