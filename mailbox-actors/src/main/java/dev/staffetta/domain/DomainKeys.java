package dev.staffetta.domain;

import dev.staffetta.sharding.EntityMessage;
import java.util.List;

/**
 * All DKIM keys of a domain, by selector. There are few, so they fit in one message between nodes.
 */
record DomainKeys(List<DomainKey> keys) implements EntityMessage {
  DomainKeys {
    keys = List.copyOf(keys);
  }
}
