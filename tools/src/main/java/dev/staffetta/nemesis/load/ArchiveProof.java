package dev.staffetta.nemesis.load;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.staffetta.client.ImapClient;
import dev.staffetta.nemesis.history.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.regex.Pattern;

/** Checks that the domain's archive has one copy of each message that SMTP has accepted. */
public final class ArchiveProof {
  public static final String ACCOUNT = "archive@example.com";

  /** The documented time for the setting to reach all nodes. */
  public static final Duration BEGINS_WITHIN = Duration.ofSeconds(5);

  private static final Pattern TOKEN = Pattern.compile("Message-ID: <(t\\d+)@");

  private ArchiveProof() {}

  /** Complains to the round's recorder, and returns the number of copies. */
  public static int check(RoundContext round, NodeAddress node, long fromNanos) throws IOException {
    Multiset<String> copies = HashMultiset.create();
    try (ImapClient imap = new ImapClient(node.ports().imap(), RoundContext.REPLY_DEADLINE)) {
      imap.login(ACCOUNT, round.password());
      imap.ok("EXAMINE INBOX");
      for (String report : imap.ok("UID FETCH 1:* BODY.PEEK[1]").untagged()) {
        TOKEN.matcher(report).results().forEach(found -> copies.add(found.group(1)));
      }
    }
    for (Operation operation : round.recorder().history().operations()) {
      if (operation instanceof Operation.Delivery delivery
          && delivery.attempt().client().startsWith("smtp")) {
        int count = copies.count(delivery.token());
        boolean isDue =
            delivery.attempt().isDone() && delivery.attempt().span().began() > fromNanos;
        if (count > 1 || (count == 0 && isDue)) {
          round.recorder().complain("the archive", node.name(), count + " copies of " + delivery);
        }
      }
    }
    return copies.size();
  }
}
