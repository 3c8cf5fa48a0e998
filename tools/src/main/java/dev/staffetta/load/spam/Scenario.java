package dev.staffetta.load.spam;

import dev.staffetta.load.spam.FilteringNode.Placement;
import dev.staffetta.load.spam.FilteringNode.User;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** What happens on a node before and while its accuracy is measured: a row of the table. */
enum Scenario {
  UNTRAINED("a new cluster, nothing trained"),
  NEW_DOMAIN(
      "a new domain, after ten others have had 200 messages each and corrected a third of the mistakes"),
  HOSTILE_TENANT("a new domain, while one of those ten reports everything the wrong way round"),
  ONE_USER(
      "one user who corrects every mistake: spam from the tenth correction on, false positives in the worst stretch");

  private static final int OTHER_DOMAINS = 10;

  /** How many messages the other domains get in all. */
  static final int HISTORY_MESSAGES = OTHER_DOMAINS * 200;

  private static final int MISTAKES_PER_CORRECTION = 3;

  /** Real mail arrives slowly enough for the models to keep up; here they get time at intervals. */
  private static final int MESSAGES_PER_PAUSE = 100;

  private static final int FIRST_CORRECTIONS = 10;
  private static final int MIN_STRETCH = 300;

  private final String description;

  Scenario(String description) {
    this.description = description;
  }

  String description() {
    return description;
  }

  /**
   * Runs the scenario on a new node.
   *
   * @param history for the other domains, if the scenario has any
   */
  Accuracy run(FilteringNode node, List<CorpusMessage> history, List<CorpusMessage> measured)
      throws IOException, InterruptedException {
    if (this == NEW_DOMAIN || this == HOSTILE_TENANT) {
      deliverToOtherDomains(node, history);
    }
    User user = node.addDomain();
    List<Boolean> spamFiltered = new ArrayList<>();
    List<Boolean> hamFiltered = new ArrayList<>();
    int corrections = 0;
    for (CorpusMessage message : measured) {
      Placement placement = user.receive(message);
      if (!message.isSpam()) {
        hamFiltered.add(placement != Placement.INBOX);
      } else if (this != ONE_USER || corrections >= FIRST_CORRECTIONS) {
        spamFiltered.add(placement != Placement.INBOX);
      }
      if (this == ONE_USER && isMisfiled(message, placement)) {
        user.report(placement, message.isSpam());
        corrections++;
        node.awaitTraining();
      }
    }
    return new Accuracy(
        Accuracy.share(spamFiltered),
        this == ONE_USER
            ? Accuracy.highestShare(hamFiltered, MIN_STRETCH)
            : Accuracy.share(hamFiltered));
  }

  /** The domains take turns, one message each. */
  private void deliverToOtherDomains(FilteringNode node, List<CorpusMessage> history)
      throws IOException, InterruptedException {
    List<User> users = new ArrayList<>();
    for (int i = 0; i < OTHER_DOMAINS; i++) {
      users.add(node.addDomain());
    }
    int[] mistakes = new int[OTHER_DOMAINS];
    for (int i = 0; i < history.size(); i++) {
      int domain = i % OTHER_DOMAINS;
      CorpusMessage message = history.get(i);
      Placement placement = users.get(domain).receive(message);
      if (this == HOSTILE_TENANT && domain == 0) {
        users.get(domain).report(placement, !message.isSpam());
      } else if (isMisfiled(message, placement)
          && (domain + mistakes[domain]++) % MISTAKES_PER_CORRECTION == 0) {
        users.get(domain).report(placement, message.isSpam());
      }
      if ((i + 1) % MESSAGES_PER_PAUSE == 0) {
        node.awaitTraining();
      }
    }
  }

  private static boolean isMisfiled(CorpusMessage message, Placement placement) {
    return placement == (message.isSpam() ? Placement.INBOX : Placement.JUNK);
  }
}
