package dev.staffetta.domain;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.sharding.EntityMessage;

/**
 * The answer to {@link DomainCommand.Resolve}.
 *
 * @param version of the domain: the same as long as nothing in it changes, and higher after
 */
@JsonTypeName("Resolved")
record ResolveReply(AddressResolution resolution, long version) implements EntityMessage {}
