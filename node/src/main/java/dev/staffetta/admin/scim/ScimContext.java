package dev.staffetta.admin.scim;

import dev.staffetta.admin.access.AccessControl;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.DisplayNames;
import dev.staffetta.ports.Identities;
import dev.staffetta.store.Store;
import dev.staffetta.store.table.Tables;

/**
 * What SCIM needs of a node.
 *
 * @param url the base URL at the node's own host name
 */
public record ScimContext(
    Store store,
    Directory directory,
    Identities identities,
    DisplayNames names,
    AccessControl access,
    String url) {
  Tables tables() {
    return new Tables(store);
  }

  long nowMillis() {
    return store.clock().latest().millis();
  }
}
