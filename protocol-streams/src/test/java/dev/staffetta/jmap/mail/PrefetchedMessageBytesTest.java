package dev.staffetta.jmap.mail;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.ports.ContentStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class PrefetchedMessageBytesTest {
  private static final int MAILS = 40;

  /** The names of the methods by which contents were read. */
  private final Collection<String> reads = new ConcurrentLinkedQueue<>();

  private ContentStore counted(ContentStore contents) {
    return (ContentStore)
        Proxy.newProxyInstance(
            ContentStore.class.getClassLoader(),
            new Class<?>[] {ContentStore.class},
            (proxy, called, arguments) -> {
              if (called.getName().startsWith("read")) {
                reads.add(called.getName() + arguments.length);
              }
              try {
                return called.invoke(contents, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  /** A message whose attachment follows a long text, beyond the prefetched bytes. */
  private static String messageWithAttachment(int number) {
    String file =
        Base64.getMimeEncoder(76, new byte[] {'\n'}).encodeToString(new byte[1000 + number]);
    return "Subject: %d\nContent-Type: multipart/mixed; boundary=b\n\n".formatted(number)
        + "--b\n\nFirst words.\n"
        + "filling\n".repeat(4000)
        + "--b\nContent-Type: application/pdf\nContent-Transfer-Encoding: base64\n\n"
        + file
        + "\n--b--\n";
  }

  @Test
  void previewsAndAttachmentsOfManyEmailsAreReadInFewBatches() {
    try (JmapAccountFixture alice = new JmapAccountFixture(this::counted)) {
      for (int i = 0; i < MAILS; i++) {
        alice.put("INBOX", messageWithAttachment(i));
      }
      JsonNode list =
          alice
              .call(
                  "Email/get",
                  "{\"properties\": [\"subject\", \"preview\", \"attachments\"], \"ids\": null}")
              .get("list");
      assertThat(list).hasSize(MAILS);
      Set<Integer> sizes = new HashSet<>();
      for (JsonNode mail : list) {
        assertThat(mail.get("preview").asText()).startsWith("First words.");
        int size = mail.at("/attachments/0/size").asInt();
        assertThat(size).isEqualTo(1000 + Integer.parseInt(mail.get("subject").asText()));
        sizes.add(size);
      }
      assertThat(sizes).hasSize(MAILS);
      assertThat(reads).isSubsetOf(List.of("readSmall2")).hasSizeLessThan(5);
    }
  }

  @Test
  void previewsOfLargeNewslettersAreReadInFewBatches() {
    try (JmapAccountFixture alice = new JmapAccountFixture(this::counted)) {
      for (int i = 0; i < MAILS; i++) {
        alice.put(
            "INBOX",
            "Subject: %d\nContent-Type: text/html\n\n<p>First words.</p>\n".formatted(i)
                + "<p></p>\n".repeat(10_000));
      }
      JsonNode list =
          alice
              .call("Email/get", "{\"properties\": [\"subject\", \"preview\"], \"ids\": null}")
              .get("list");
      assertThat(list).hasSize(MAILS);
      assertThat(list).allMatch(mail -> mail.get("preview").asText().startsWith("First words."));
      assertThat(reads).isSubsetOf(List.of("readSmall2")).hasSizeLessThan(5);
    }
  }
}
