package dev.staffetta.exchanger;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.client.SmtpClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class MailExchangerTest {
  /** The relay's checker compares this time with the time at which the sender was killed. */
  @Test
  void arrivalTimeExcludesTheWaitForTheReply() throws Exception {
    AtomicLong replyBegun = new AtomicLong();
    ExchangerBehavior behavior =
        new ExchangerBehavior() {
          @Override
          public EndOfDataOutcome end(List<String> recipients) {
            replyBegun.set(System.nanoTime());
            return EndOfDataOutcome.TAKEN;
          }
        };
    CompletableFuture<ReceivedMessage> received = new CompletableFuture<>();
    ExchangerListener listener =
        new ExchangerListener() {
          @Override
          public void connected(MailExchanger exchanger) {}

          @Override
          public void arrived(MailExchanger exchanger, ReceivedMessage arrival) {
            received.complete(arrival);
          }
        };

    try (MailExchanger exchanger = MailExchanger.open("one.test", behavior, listener);
        SmtpClient client = new SmtpClient(exchanger.port(), Duration.ofSeconds(30))) {
      client.send(
          "alice@example.com", List.of("bob@one.test"), "Subject: hi\r\n\r\n".getBytes(US_ASCII));

      assertThat(received.get(30, TimeUnit.SECONDS).nanos()).isLessThanOrEqualTo(replyBegun.get());
    }
  }
}
