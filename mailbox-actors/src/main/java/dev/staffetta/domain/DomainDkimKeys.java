package dev.staffetta.domain;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.sharding.EntityMessage;
import java.util.List;

/**
 * All DKIM keys of a domain, by selector. There are few, so they fit in one message between nodes.
 */
@JsonTypeName("DomainKeys")
record DomainDkimKeys(List<DomainDkimKey> keys) implements EntityMessage {
  DomainDkimKeys {
    keys = List.copyOf(keys);
  }
}
