package dev.staffetta.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MailSourceTest {
  private static final MailSource REALISTIC = MailSource.realistic(500);

  @Test
  void aCycleOfRealisticMailHasTheStatedSizes() {
    long[] sizes =
        IntStream.range(0, 500)
            .mapToLong(i -> MailSource.sizeInBytes(REALISTIC.message(i)))
            .sorted()
            .toArray();

    assertThat(sizes[0]).isBetween(1_400L, 1_700L);
    assertThat(sizes[250]).isBetween(19_000L, 21_000L);
    assertThat(sizes[499]).isBetween(5_000_000L, 10_000_000L);
    assertThat(Arrays.stream(sizes).average().orElseThrow()).isBetween(105_000.0, 115_000.0);
  }

  @Test
  void everyServerGetsTheSameSizesInTheSameOrder() {
    for (int i = 0; i < 500; i++) {
      long first = MailSource.sizeInBytes(REALISTIC.message(i));
      // A body consists of whole lines.
      assertThat(MailSource.sizeInBytes(REALISTIC.message(i))).isBetween(first - 160, first + 160);
    }
  }

  @Test
  void anAttachmentRepeatsNoLine() {
    String largest = text(REALISTIC.message(0));
    List<String> lines = largest.substring(largest.indexOf("base64")).lines().toList();

    assertThat(lines.size()).isGreaterThan(60_000);
    assertThat(lines.stream().distinct().count()).isEqualTo(lines.size());
  }

  @Test
  void eachMessageHasItsOwnMessageId() {
    MailSource source = MailSource.typical(4_000);

    assertThat(
            Stream.of(0, 0, 1, 500)
                .flatMap(i -> text(source.message(i)).lines())
                .filter(line -> line.startsWith("Message-ID:")))
        .hasSize(4)
        .doesNotHaveDuplicates();
  }

  private static String text(List<ByteBuffer> parts) {
    return parts.stream()
        .map(part -> StandardCharsets.US_ASCII.decode(part.duplicate()))
        .collect(Collectors.joining());
  }
}
