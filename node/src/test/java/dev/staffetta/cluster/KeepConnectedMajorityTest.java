package dev.staffetta.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KeepConnectedMajorityTest {
  private static final List<String> YOUNGEST_FIRST = List.of("e", "d", "c", "b", "a");

  @Test
  void theYoungerNodeOfABrokenLinkIsMarkedDown() {
    assertThat(ends(Set.of(Set.of("a", "c")))).containsExactly("c");
  }

  @Test
  void onlyTheNodeWithSeveralBrokenLinksIsMarkedDownEvenIfItIsTheOldest() {
    assertThat(ends(Set.of(Set.of("a", "c"), Set.of("a", "e")))).containsExactly("a");
  }

  @Test
  void twoSeparateLinksCostOneNodeEach() {
    assertThat(ends(Set.of(Set.of("a", "b"), Set.of("c", "d"))))
        .containsExactlyInAnyOrder("b", "d");
  }

  @Test
  void aLinkToAFormerMemberCostsNothing() {
    assertThat(ends(Set.of(Set.of("a", "removed")))).isEmpty();
  }

  private static Set<String> ends(Set<Set<String>> brokenLinks) {
    return KeepConnectedMajority.ends(brokenLinks, YOUNGEST_FIRST);
  }
}
