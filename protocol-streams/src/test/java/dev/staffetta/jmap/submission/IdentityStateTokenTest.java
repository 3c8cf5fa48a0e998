package dev.staffetta.jmap.submission;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.submission.IdentityStateToken.Changes;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class IdentityStateTokenTest {
  private static final String KEPT = "I0123456789abcdef";
  private static final String CHANGED = "I0123456789abcdef0123456789abcdef";
  private static final String GONE = "I00";
  private static final String NEW = "Iff";

  private static IdentityStateToken of(String... idsAndNames) {
    Map<String, ObjectNode> all = new LinkedHashMap<>();
    for (int i = 0; i < idsAndNames.length; i += 2) {
      String id = idsAndNames[i];
      all.put(
          id,
          SenderIdentities.newIdentity(id, "a@example.com", true).put("name", idsAndNames[i + 1]));
    }
    return IdentityStateToken.of(all);
  }

  @Test
  void changesSinceAnEarlierTokenAreListed() {
    IdentityStateToken before =
        IdentityStateToken.read(of(KEPT, "a", CHANGED, "a", GONE, "a").text()).orElseThrow();
    IdentityStateToken now = of(NEW, "a", KEPT, "a", CHANGED, "b");
    Changes changes = now.changesSince(before, 10);
    assertThat(changes.created()).containsExactly(NEW);
    assertThat(changes.updated()).containsExactly(CHANGED);
    assertThat(changes.destroyed()).containsExactly(GONE);
    assertThat(changes.hasMore()).isFalse();
    assertThat(changes.state().text()).isEqualTo(now.text());
  }

  @Test
  void pagedChangesEndAtTheCurrentState() {
    IdentityStateToken now = of(NEW, "a", KEPT, "a", CHANGED, "b");
    IdentityStateToken known = of(KEPT, "a", CHANGED, "a", GONE, "a");
    for (int i = 0; i < 3; i++) {
      Changes changes = now.changesSince(known, 1);
      assertThat(changes.created().size() + changes.updated().size() + changes.destroyed().size())
          .isEqualTo(1);
      assertThat(changes.hasMore()).isEqualTo(i < 2);
      known = IdentityStateToken.read(changes.state().text()).orElseThrow();
    }
    assertThat(known).isEqualTo(now);
  }

  @Test
  void aMalformedTokenIsRejected() {
    for (String text : new String[] {"", "x", "0123456789abcdef", "AQ_______", "\u00fc"}) {
      assertThat(IdentityStateToken.read(text)).as(text).isEmpty();
    }
  }
}
