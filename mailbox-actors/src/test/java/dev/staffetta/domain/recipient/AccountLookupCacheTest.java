package dev.staffetta.domain.recipient;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.domain.entity.AddressResolution;
import dev.staffetta.model.AccountId;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AccountLookupCacheTest {
  private static final AccountId ALICE = new AccountId("alice@example.com");

  private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 5);
  private final AccountLookupCache known = new AccountLookupCache(clock::get);

  @Test
  void aDomainsWordHoldsForTheLeaseFromTheQuestionOn() {
    long asked = known.now();
    clock.addAndGet(AccountLookupCache.LEASE.toNanos() / 2);
    known.renewLease("example.com", 7, asked);
    known.add(new AddressResolution.Account(ALICE, true), 7);
    assertThat(known.find(new AccountId("Alice@example.com")))
        .contains(new AddressResolution.Account(ALICE, true));
    clock.addAndGet(AccountLookupCache.LEASE.toNanos() / 2);
    assertThat(known.find(ALICE)).isEmpty();
  }

  @Test
  void itHoldsOnWhileTheDomainStaysTheSame() {
    known.renewLease("example.com", 7, known.now());
    known.add(new AddressResolution.Account(ALICE, true), 7);
    clock.addAndGet(AccountLookupCache.LEASE.toNanos());
    assertThat(known.find(ALICE)).isEmpty();
    known.renewLease("example.com", 7, known.now());
    assertThat(known.find(ALICE)).isPresent();
    known.renewLease("example.com", 8, known.now());
    assertThat(known.find(ALICE)).isEmpty();
    known.renewLease("example.com", 7, known.now());
    assertThat(known.find(ALICE)).as("what came late").isEmpty();
  }

  @Test
  void aDomainIsElsewhereForTheLeaseUnlessItIsMadeHere() {
    known.renewLease("elsewhere.example", 0, known.now());
    known.addRemoteDomain("elsewhere.example", 0);
    assertThat(known.isRemoteDomain("elsewhere.example")).isTrue();
    known.renewLease("elsewhere.example", 1, known.now());
    assertThat(known.isRemoteDomain("elsewhere.example")).as("it is made").isFalse();
    known.renewLease("other.example", 0, known.now());
    known.addRemoteDomain("other.example", 0);
    clock.addAndGet(AccountLookupCache.LEASE.toNanos());
    assertThat(known.isRemoteDomain("other.example")).isFalse();
  }

  @Test
  void whatNobodySaidIsNotKnown() {
    assertThat(known.find(ALICE)).isEmpty();
  }
}
