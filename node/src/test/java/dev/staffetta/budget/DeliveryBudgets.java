package dev.staffetta.budget;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.RealisticMail;
import dev.staffetta.client.SmtpClient;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Large messages. A delivery's first round trip is the lookup of its recipient. */
interface DeliveryBudgets extends Budgets {
  @Test
  default void aMessageOfOneMegabyteIsOneEntry() throws Exception {
    assertDelivery("delivery of 1 MB", 3, 1, 1 << 20);
  }

  @Test
  default void aMessageOfTwoMegabytesIsTwoEntries() throws Exception {
    assertDelivery("delivery of 2 MB", 5, 2, 2 << 20);
  }

  @Test
  default void aSmallDeliveryIsOneEntry() throws Exception {
    assertDelivery("delivery of 4 KB", 3, 1, 4_000);
  }

  @Test
  default void anAppendOfTwoMegabytesIsTwoEntries() throws Exception {
    String user = cluster().addAccount("large-append");
    byte[] message = RealisticMail.message(new Random(1), 2 << 20);
    cluster()
        .assertBudget(
            "APPEND of 2 MB",
            5,
            2,
            clients -> {
              ImapClient imap = clients.imap(user);
              return () -> imap.append("INBOX", "", message);
            });
  }

  private void assertDelivery(String name, int roundTrips, int fsyncs, int size) throws Exception {
    List<String> recipients = List.of(cluster().addAccount("delivery" + size));
    byte[] message = RealisticMail.message(new Random(1), size);
    cluster()
        .assertBudget(
            name,
            roundTrips,
            fsyncs,
            clients -> {
              SmtpClient smtp = clients.smtp();
              return () -> smtp.send("load@client.example.net", recipients, message);
            });
  }
}
