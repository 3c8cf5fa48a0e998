package dev.staffetta.nemesis.load;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.staffetta.client.ImapClient;
import dev.staffetta.nemesis.history.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that the domain's archive has one copy of each message that SMTP has accepted. */
public final class ArchiveProof {
  public static final String ACCOUNT = "archive@example.com";

  /** The documented time for the setting to reach all nodes. */
  public static final Duration BEGINS_WITHIN = Duration.ofSeconds(5);

  private static final Pattern TOKEN = Pattern.compile("Message-ID: <(t\\d+)@");

  private ArchiveProof() {}

  /** Whether no copy is missing. Those made during an outage wait in the queue for a while. */
  public static boolean isComplete(RoundContext round, NodeAddress node, long fromNanos)
      throws IOException {
    Multiset<String> copies = copies(round, node);
    return deliveries(round)
        .noneMatch(delivery -> isDue(delivery, fromNanos) && !copies.contains(delivery.token()));
  }

  /** Complains to the round's recorder, and returns the number of copies. */
  public static int check(RoundContext round, NodeAddress node, long fromNanos) throws IOException {
    Multiset<String> copies = copies(round, node);
    for (Operation.Delivery delivery : deliveries(round).toList()) {
      int count = copies.count(delivery.token());
      if (count > 1 || (count == 0 && isDue(delivery, fromNanos))) {
        round.recorder().complain("the archive", node.name(), count + " copies of " + delivery);
      }
    }
    return copies.size();
  }

  private static Multiset<String> copies(RoundContext round, NodeAddress node) throws IOException {
    Multiset<String> copies = HashMultiset.create();
    try (ImapClient imap = new ImapClient(node.ports().imap(), RoundContext.REPLY_DEADLINE)) {
      imap.login(ACCOUNT, round.password());
      imap.ok("EXAMINE INBOX");
      for (String report : imap.ok("UID FETCH 1:* BODY.PEEK[1]").untagged()) {
        TOKEN.matcher(report).results().forEach(found -> copies.add(found.group(1)));
      }
    }
    return copies;
  }

  private static Stream<Operation.Delivery> deliveries(RoundContext round) {
    return round.recorder().history().operations().stream()
        .filter(Operation.Delivery.class::isInstance)
        .map(Operation.Delivery.class::cast)
        .filter(delivery -> delivery.attempt().client().startsWith("smtp"));
  }

  private static boolean isDue(Operation.Delivery delivery, long fromNanos) {
    return delivery.attempt().isDone() && delivery.attempt().span().began() > fromNanos;
  }
}
