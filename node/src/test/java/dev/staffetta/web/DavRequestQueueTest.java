package dev.staffetta.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.staffetta.memory.MemoryBudget;
import dev.staffetta.memory.MemoryUse;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DavRequestQueueTest {
  private static final AccountId ALICE = new AccountId("alice@example.com");

  private final MemoryBudget memory = new MemoryBudget(16 << 20, Duration.ZERO);
  private final DavRequestQueue queue = new DavRequestQueue(memory, 1, 100, 100, 100);

  @Test
  void aFullNodeStillAcceptsSmallBodiesOfOtherAccounts() {
    DavRequestQueue node = new DavRequestQueue(memory, 1, 1 << 20, 1 << 20, 100);
    DavRequestQueue.Ticket large = node.enter(ALICE);
    large.reserve(1 << 20);
    DavRequestQueue.Ticket other = node.enter(new AccountId("bob@example.com"));
    other.reserve(DavRequestQueue.GUARANTEED_BODY_BYTES);
    assertThatThrownBy(() -> other.reserve(1)).isInstanceOf(Refusal.class);
    large.leave();
    other.reserve(1);
  }

  @Test
  void requestsWaitInOrderAndOnlyForTheirOwnAccount() {
    DavRequestQueue.Ticket first = queue.enter(ALICE);
    assertThat(first.awaitTurn()).isDone();
    CompletionStage<Void> second = queue.enter(ALICE).awaitTurn();
    CompletionStage<Void> third = queue.enter(ALICE).awaitTurn();
    assertThat(queue.enter(new AccountId("bob@example.com")).awaitTurn()).isDone();
    assertThat(second).isNotDone();
    first.leave();
    first.leave();
    assertThat(second).isDone();
    assertThat(third).isNotDone();
  }

  @Test
  void requestsAndTheirBodiesAreBounded() {
    List<DavRequestQueue.Ticket> tickets =
        Stream.generate(() -> queue.enter(ALICE)).limit(1 + DavRequestQueue.MAX_WAITING).toList();
    tickets.get(0).reserve(100);
    assertThatThrownBy(() -> queue.enter(ALICE)).isInstanceOf(Refusal.class);
    assertThatThrownBy(() -> tickets.get(1).reserve(1)).isInstanceOf(Refusal.class);
    tickets.get(0).leave();
    queue.enter(ALICE).reserve(100);
  }

  @Test
  void theDomainAndAccountThatHoldMostLoseTheirLargestResponse() {
    List<DavRequestQueue.Ticket> kept =
        List.of(
            respond("a@other.example", 40),
            respond("b@example.com", 25),
            respond("c@example.com", 15));
    DavRequestQueue.Ticket victim = respond("c@example.com", 20);
    assertThat(victim.evicted()).isNotDone();
    respond("d@example.com", 1);
    assertThat(victim.evicted()).isDone();
    assertThatThrownBy(() -> victim.reserveResponse(1)).isInstanceOf(Refusal.class);
    assertThat(kept).allSatisfy(ticket -> assertThat(ticket.evicted()).isNotDone());
  }

  @Test
  void aResponseDoesNotEvictItsEquals() {
    DavRequestQueue.Ticket first = respond("a@example.com", 60);
    assertThatThrownBy(() -> respond("b@example.com", 60)).isInstanceOf(Refusal.class);
    assertThat(first.evicted()).isNotDone();
    first.leave();
    first.reserveResponse(10);
    respond("b@example.com", 100);
  }

  @Test
  void aFullMemoryBudgetLeavesOnlyWhatIsGuaranteed() {
    memory.charge(MemoryUse.SESSIONS, memory.limitInBytes());
    DavRequestQueue.Ticket ticket =
        new DavRequestQueue(memory, 1, 1 << 30, 1 << 30, 1 << 30).enter(ALICE);
    ticket.reserve(DavRequestQueue.GUARANTEED_BODY_BYTES);
    ticket.reserveResponse(DavRequestQueue.GUARANTEED_RESPONSE_BYTES);
    assertThatThrownBy(() -> ticket.reserve(1)).isInstanceOf(Refusal.class);
    assertThatThrownBy(() -> ticket.reserveResponse(1)).isInstanceOf(Refusal.class);
    assertThat(memory.usedBytes(MemoryUse.HTTP)).isEqualTo(DavRequestQueue.GUARANTEED_BODY_BYTES);
    ticket.leave();
    assertThat(memory.usedBytes(MemoryUse.HTTP)).isZero();
  }

  @Test
  void anUnreadResponseGivesWayToConnections() {
    DavRequestQueue.Ticket ticket = new DavRequestQueue(memory, 1, 1, 1, 1 << 30).enter(ALICE);
    ticket.reserveResponse(8 << 20);
    memory.reclaim();
    assertThat(ticket.evicted()).isNotDone();
    memory.charge(MemoryUse.SESSIONS, 8 << 20);
    memory.reclaim();
    assertThat(ticket.evicted()).isDone();
    assertThat(memory.isExhausted()).isFalse();
  }

  private DavRequestQueue.Ticket respond(String address, long bytes) {
    DavRequestQueue.Ticket ticket = queue.enter(new AccountId(address));
    ticket.reserveResponse(bytes);
    return ticket;
  }
}
