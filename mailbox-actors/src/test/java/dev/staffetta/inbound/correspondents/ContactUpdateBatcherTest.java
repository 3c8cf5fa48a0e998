package dev.staffetta.inbound.correspondents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.model.AccountId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class ContactUpdateBatcherTest {
  private static final AccountId ALICE = new AccountId("alice@example.com");
  private static final AccountId BOB = new AccountId("bob@example.com");

  private record Told(AccountId owner, List<Long> addresses, List<Long> mails) {}

  private final List<Told> told = new ArrayList<>();
  private final Queue<Runnable> afterPause = new ArrayDeque<>();
  private final ContactUpdateBatcher news =
      new ContactUpdateBatcher(
          (owner, addresses, mails) ->
              told.add(new Told(owner, List.copyOf(addresses), List.copyOf(mails))),
          afterPause::add);

  private void pause() {
    List<Runnable> due = List.copyOf(afterPause);
    afterPause.clear();
    due.forEach(Runnable::run);
  }

  @Test
  void theFirstIsToldAtOnceAndWhatFollowsTogether() {
    news.addContacts(ALICE, List.of(1L), List.of(10L));
    news.addContacts(ALICE, List.of(2L), List.of(20L));
    news.addContacts(BOB, List.of(9L), List.of(90L));
    news.addContacts(ALICE, List.of(3L), List.of(30L));
    assertThat(told)
        .containsExactly(
            new Told(ALICE, List.of(1L), List.of(10L)), new Told(BOB, List.of(9L), List.of(90L)));
    told.clear();
    pause();
    assertThat(told).containsExactly(new Told(ALICE, List.of(2L, 3L), List.of(20L, 30L)));
  }

  @Test
  void thereIsAPauseBehindWhatWasGatheredToo() {
    news.addContacts(ALICE, List.of(1L), List.of());
    news.addContacts(ALICE, List.of(2L), List.of());
    pause();
    told.clear();
    news.addContacts(ALICE, List.of(3L), List.of());
    assertThat(told).isEmpty();
    pause();
    assertThat(told).containsExactly(new Told(ALICE, List.of(3L), List.of()));
    told.clear();
    pause();
    assertThat(afterPause).isEmpty();
    news.addContacts(ALICE, List.of(4L), List.of());
    assertThat(told).hasSize(1);
  }

  @Test
  void nothingIsToldOfAnAccountThatIsAnothersNow() {
    news.addContacts(ALICE, List.of(1L), List.of());
    news.addContacts(ALICE, List.of(2L), List.of());
    news.forget(ALICE);
    told.clear();
    pause();
    assertThat(told).isEmpty();
  }
}
