package dev.staffetta.web;

import dev.staffetta.memory.MemoryBudget;
import dev.staffetta.memory.MemoryUse;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Runs a limited number of each account's DAV requests at a time. The others wait, in order:
 * clients send hundreds at once, and Thunderbird does not repeat one that is refused. Thread-safe.
 *
 * <p>All responses have one share of the node's memory budget. Beyond it, or if the budget is full,
 * the largest response of the account that holds most, in the domain that holds most, is evicted:
 * refusing new requests instead would let clients that never read lock out everyone else.
 */
final class DavRequestQueue {
  static final int MAX_WAITING = 256;

  /** So much of an account's bodies is accepted however much other accounts hold. */
  static final int GUARANTEED_BODY_BYTES = 128 << 10;

  /** So much of all responses is kept however full the budget is. */
  static final int GUARANTEED_RESPONSE_BYTES = 4 << 20;

  private final MemoryBudget memory;
  private final int maxRunning;
  private final long maxBodyBytes;
  private final long maxTotalBodyBytes;
  private final long maxTotalResponseBytes;
  private final Map<AccountId, Usage> byAccount = new HashMap<>();
  private final Set<Ticket> responding = new HashSet<>();
  private long totalBodyBytes;
  private long totalResponseBytes;

  /** Guarded by the queue's lock, as are the fields of the tickets. */
  private static final class Usage {
    private final Deque<Ticket> waiting = new ArrayDeque<>();
    private int tickets;
    private int running;
    private long bodyBytes;
  }

  DavRequestQueue(
      MemoryBudget memory,
      int maxRunning,
      long maxBodyBytes,
      long maxTotalBodyBytes,
      long maxTotalResponseBytes) {
    this.memory = memory;
    this.maxRunning = maxRunning;
    this.maxBodyBytes = maxBodyBytes;
    this.maxTotalBodyBytes = maxTotalBodyBytes;
    this.maxTotalResponseBytes = maxTotalResponseBytes;
    memory.addReclaimer(this::reclaim);
  }

  /** Throws a temporary {@link Refusal} if the account has too many requests. */
  synchronized Ticket enter(AccountId account) {
    Usage usage = byAccount.computeIfAbsent(account, key -> new Usage());
    if (usage.tickets - maxRunning >= MAX_WAITING) {
      throw busy();
    }
    usage.tickets++;
    return new Ticket(account, usage);
  }

  private void reclaim() {
    List<Ticket> victims;
    synchronized (this) {
      victims = responding.stream().findAny().map(Ticket::evictExcess).orElse(List.of());
    }
    victims.forEach(victim -> victim.evicted.complete(null));
  }

  private static Refusal busy() {
    return new Refusal(Refusal.Code.UNAVAILABLE, "your account has too many requests in progress");
  }

  private static Refusal serverBusy() {
    return new Refusal(Refusal.Code.UNAVAILABLE, "the server is busy, try again later");
  }

  /** One request, from its header until its response has left memory. */
  final class Ticket {
    private final AccountId account;
    private final Usage usage;
    private final CompletableFuture<Void> turn = new CompletableFuture<>();
    private final CompletableFuture<Void> evicted = new CompletableFuture<>();
    private long bodyBytes;
    private long responseBytes;
    private boolean isEvicted;
    private boolean isRunning;
    private boolean hasLeft;

    private Ticket(AccountId account, Usage usage) {
      this.account = account;
      this.usage = usage;
    }

    /** Counts a part of the body, or throws if the bodies in progress take too much memory. */
    void reserve(int bytes) {
      synchronized (DavRequestQueue.this) {
        if (hasLeft || usage.bodyBytes + bytes > maxBodyBytes) {
          throw busy();
        }
        if ((totalBodyBytes + bytes > maxTotalBodyBytes || !memory.hasRoomFor(bytes))
            && usage.bodyBytes + bytes > GUARANTEED_BODY_BYTES) {
          throw serverBusy();
        }
        totalBodyBytes += bytes;
        memory.charge(MemoryUse.HTTP, bytes);
        bodyBytes += bytes;
        usage.bodyBytes += bytes;
      }
    }

    /** Counts memory of the response, and makes room for it. Throws if this one is evicted. */
    void reserveResponse(long bytes) {
      if (bytes == 0) {
        return;
      }
      List<Ticket> victims;
      boolean isRefused;
      synchronized (DavRequestQueue.this) {
        if (!hasLeft && !isEvicted) {
          responding.add(this);
          responseBytes += bytes;
          totalResponseBytes += bytes;
          memory.charge(MemoryUse.HTTP, bytes);
        }
        victims = evictExcess();
        isRefused = isEvicted;
      }
      victims.forEach(victim -> victim.evicted.complete(null));
      if (isRefused) {
        throw serverBusy();
      }
    }

    /** Completes when the response has to be aborted and its memory dropped. */
    CompletionStage<Void> evicted() {
      return evicted;
    }

    CompletionStage<Void> awaitTurn() {
      synchronized (DavRequestQueue.this) {
        usage.waiting.add(this);
      }
      startNext();
      return turn;
    }

    /** Idempotent. */
    void leave() {
      synchronized (DavRequestQueue.this) {
        if (hasLeft) {
          return;
        }
        hasLeft = true;
        releaseResponse();
        usage.waiting.remove(this);
        usage.bodyBytes -= bodyBytes;
        totalBodyBytes -= bodyBytes;
        memory.charge(MemoryUse.HTTP, -bodyBytes);
        usage.running -= isRunning ? 1 : 0;
        if (--usage.tickets == 0) {
          byAccount.remove(account);
        }
      }
      startNext();
    }

    /** The caller must notify the victims once it has released the lock. */
    private List<Ticket> evictExcess() {
      List<Ticket> victims = new ArrayList<>();
      while (totalResponseBytes > maxTotalResponseBytes
          || (totalResponseBytes > GUARANTEED_RESPONSE_BYTES && !memory.hasRoomFor(1))) {
        List<Ticket> ofDomain = largestGroup(responding, ticket -> ticket.account.domain());
        List<Ticket> ofAccount = largestGroup(ofDomain, ticket -> ticket.account);
        Ticket victim = largestGroup(ofAccount, ticket -> ticket).get(0);
        victim.isEvicted = true;
        victim.releaseResponse();
        victims.add(victim);
      }
      return victims;
    }

    /** Of equal groups it is this ticket's, so that responses under way can finish. */
    private List<Ticket> largestGroup(Collection<Ticket> tickets, Function<Ticket, Object> key) {
      return tickets.stream().collect(Collectors.groupingBy(key)).values().stream()
          .map(
              group ->
                  Map.entry(group, group.stream().mapToLong(ticket -> ticket.responseBytes).sum()))
          .max(
              Map.Entry.<List<Ticket>, Long>comparingByValue()
                  .thenComparing(group -> key.apply(group.getKey().get(0)).equals(key.apply(this))))
          .orElseThrow()
          .getKey();
    }

    private void releaseResponse() {
      responding.remove(this);
      totalResponseBytes -= responseBytes;
      memory.charge(MemoryUse.HTTP, -responseBytes);
      responseBytes = 0;
    }

    private void startNext() {
      Ticket next;
      synchronized (DavRequestQueue.this) {
        if (usage.running == maxRunning || usage.waiting.isEmpty()) {
          return;
        }
        next = usage.waiting.remove();
        next.isRunning = true;
        usage.running++;
      }
      next.turn.complete(null);
    }
  }
}
