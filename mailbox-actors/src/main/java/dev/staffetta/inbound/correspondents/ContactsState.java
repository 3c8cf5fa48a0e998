package dev.staffetta.inbound.correspondents;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.pcollections.OrderedPMap;

/**
 * The contacts of an account. Each part is bounded and evicts its oldest entries first. Hashes are
 * evicted from the owner that has the most, so that no owner displaces the entries of others.
 *
 * @param addresses that its owner wrote to, as {@link ContactHash}s
 * @param mails that he sent or answered, as marks of their Message-IDs
 * @param forwarders domains that passed on what others wrote, each after {@link #TRUSTED}, with how
 *     many of their messages the user moved out of Junk; as many must be moved to Junk to end the
 *     trust
 */
record ContactsState(
    ContactHashSet addresses, ContactHashSet mails, OrderedPMap<String, Integer> forwarders) {
  static final ContactsState NONE =
      new ContactsState(ContactHashSet.NONE, ContactHashSet.NONE, OrderedPMap.empty());

  static final int MAX_ADDRESSES = 5_000;
  static final int MAX_MESSAGE_IDS = 2_000;
  static final int MAX_FORWARDERS = 300;

  /** More of them say nothing new, and so are not counted. */
  static final int MAX_TRUST_COUNT = 3;

  /**
   * Marks a forwarder that the user chose. Stored lists also have domains without it, which merely
   * sent a message; these are never looked up.
   */
  static final String TRUSTED = "trusted ";

  boolean isEmpty() {
    return equals(NONE);
  }

  /** Whether it knows any of these. */
  boolean knows(
      Collection<Long> someAddresses, Collection<Long> someMails, Collection<String> domains) {
    return someAddresses.stream().anyMatch(addresses::contains)
        || someMails.stream().anyMatch(mails::contains)
        || domains.stream().anyMatch(forwarders::containsKey);
  }

  ContactsState after(List<Long> metAddresses, List<Long> metMails, List<String> metForwarders) {
    OrderedPMap<String, Integer> counted = forwarders;
    for (String domain : metForwarders) {
      counted =
          counted.plus(domain, Math.min(MAX_TRUST_COUNT, forwarders.getOrDefault(domain, 0) + 1));
    }
    return new ContactsState(
        addresses.with(metAddresses, MAX_ADDRESSES),
        mails.with(metMails, MAX_MESSAGE_IDS),
        counted.size() > MAX_FORWARDERS ? withoutLeast(counted) : counted);
  }

  /** Nobody drives a list out by sending from many domains once. */
  private static OrderedPMap<String, Integer> withoutLeast(OrderedPMap<String, Integer> counted) {
    String least =
        counted.entrySet().stream()
            .min(
                Comparator.comparing(
                        (Map.Entry<String, Integer> entry) -> entry.getKey().startsWith(TRUSTED))
                    .thenComparingInt(Map.Entry::getValue))
            .orElseThrow()
            .getKey();
    return counted.minus(least);
  }

  ContactsState without(List<String> partedForwarders) {
    OrderedPMap<String, Integer> left = forwarders;
    for (String domain : partedForwarders) {
      int kept = left.getOrDefault(domain, 0);
      left = kept > 1 ? left.plus(domain, kept - 1) : left.minus(domain);
    }
    return new ContactsState(addresses, mails, left);
  }
}
