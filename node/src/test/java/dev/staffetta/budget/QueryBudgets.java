package dev.staffetta.budget;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.client.ImapClient;
import dev.staffetta.node.TestNode;
import dev.staffetta.store.keys.StoreKeys;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Single queries and writes. Their exact counts also show that the counters miss nothing. */
interface QueryBudgets extends Budgets {
  @Test
  default void aReadAtTheLeaderTakesOneRoundTrip() throws Exception {
    List<byte[]> keys = List.of(StoreKeys.verificationRequest());
    assertRoundTrips(
        "read at the leader",
        clients -> () -> TestNode.await(clients.node().store().getAtLeader(0, keys)));
  }

  @Test
  default void aBarrierTakesOneRoundTrip() throws Exception {
    assertRoundTrips("barrier", clients -> () -> TestNode.await(clients.node().store().barrier(0)));
  }

  @Test
  default void anEntityQueryTakesOneRoundTrip() throws Exception {
    String user = cluster().addAccount("query");
    assertRoundTrips(
        "LSUB",
        clients -> {
          ImapClient imap = clients.imap(user);
          return () -> imap.ok("LSUB \"\" INBOX");
        });
  }

  @Test
  default void aCommandThatChangesNothingTakesOneRoundTrip() throws Exception {
    String user = cluster().addAccount("unchanged");
    assertRoundTrips("STORE of a flag that is set", clients -> store(clients, user, "\\Seen"));
  }

  @Test
  default void aWriteFromAFollowerTakesTwoRoundTripsAndOneFsync() throws Exception {
    String user = cluster().addAccount("write");
    for (TestNode node : cluster().nodes()) {
      // The leader gets its own lower budget, so that a run with background work is repeated.
      boolean isLeader = node.leads(node.store().partitionOf(user));
      Cost expected = new Cost(isLeader ? 0 : 1, 0, 0, 1);
      String name = isLeader ? "STORE at the leader" : "STORE at a follower";
      assertThat(
              cluster()
                  .assertBudget(
                      name,
                      isLeader ? 1 : 2,
                      1,
                      List.of(node),
                      clients -> store(clients, user, "")))
          .containsExactly(expected);
    }
  }

  private void assertRoundTrips(String name, BudgetCluster.Preparation command) throws Exception {
    assertThat(cluster().assertBudget(name, 1, 0, cluster().nodes(), command))
        .extracting(Cost::roundTrips)
        .containsOnly(1L);
  }

  /** Marks a new message as seen. */
  private static BudgetCluster.Command store(Clients clients, String user, String initialFlags)
      throws Exception {
    ImapClient imap = clients.imap(user);
    imap.append(
        "INBOX", initialFlags, "Subject: a\r\n\r\nb\r\n".getBytes(StandardCharsets.US_ASCII));
    imap.ok("SELECT INBOX");
    return () -> imap.ok("STORE * +FLAGS.SILENT (\\Seen)");
  }
}
