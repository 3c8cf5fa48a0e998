package dev.staffetta.imap.metadata;

import static dev.staffetta.imap.metadata.MetadataAnnotations.CODEC;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class MetadataAnnotationsTest {
  private static final MetadataAnnotations NONE = CODEC.decode(Optional.empty());

  @Test
  void annotationsRoundTrip() {
    MetadataAnnotations noted =
        NONE.with(MetadataAnnotations.ACCOUNT, Map.of("/private/a", value(1)))
            .with(7, Map.of("/private/b", value(0), "/shared/c", value(300)));
    assertThat(CODEC.decode(CODEC.encode(noted))).isEqualTo(noted);
  }

  @Test
  void emptyAnnotationsEncodeToNoRecord() {
    MetadataAnnotations noted = NONE.with(7, Map.of("/private/a", value(1)));
    assertThat(CODEC.encode(noted.with(7, Map.of("/private/a", Optional.empty())))).isEmpty();
    assertThat(CODEC.encode(noted.retainMailboxes(Set.of(8L)))).isEmpty();
  }

  @Test
  void accountAnnotationsSurviveTheDeletionOfMailboxes() {
    MetadataAnnotations noted =
        NONE.with(MetadataAnnotations.ACCOUNT, Map.of("/private/a", value(1)));
    assertThat(noted.retainMailboxes(Set.of())).isEqualTo(noted);
  }

  @Test
  void theNumberOfAnnotationsPerAccountIsLimited() {
    Map<String, Optional<ByteString>> most = new HashMap<>();
    for (int i = 0; i < MetadataAnnotations.MAX_VALUES; i++) {
      most.put("/private/" + i, value(1));
    }
    MetadataAnnotations full = NONE.with(1, most);
    assertThat(full.isWithinLimits()).isTrue();
    assertThat(full.with(2, Map.of("/private/a", value(1))).isWithinLimits()).isFalse();
  }

  @Test
  void theLargestAllowedAnnotationsFitIntoOneRecord() {
    MetadataAnnotations full = NONE;
    MetadataAnnotations more = full;
    for (int i = 0; more.isWithinLimits(); i++) {
      full = more;
      more = full.with(1, Map.of("/private/" + i, value(MetadataAnnotations.MAX_VALUE_LENGTH)));
    }
    assertThat(full.of(1)).hasSize(15);
    assertThat(CODEC.encode(full).orElseThrow().size()).isLessThan(CODEC.type().maxSizeInBytes());
  }

  private static Optional<ByteString> value(int size) {
    return Optional.of(ByteString.fromArray(new byte[size]));
  }
}
