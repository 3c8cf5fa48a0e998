package dev.staffetta.check;

import dev.staffetta.model.AccountId;
import java.util.List;

/**
 * What a check covers; everything if all components are empty.
 *
 * @param address of the one account
 * @param accountKeys the key of that account, and of a renamed or removed one that had its address
 *     first
 * @param domain the one domain, with its accounts
 */
record CheckScope(String address, List<String> accountKeys, String domain) {

  boolean isEverything() {
    return address.isEmpty() && domain.isEmpty();
  }

  boolean includesDomain(String name) {
    return isEverything()
        || name.equals(address.isEmpty() ? domain : new AccountId(address).domain());
  }
}
