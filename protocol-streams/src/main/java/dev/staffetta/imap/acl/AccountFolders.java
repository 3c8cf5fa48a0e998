package dev.staffetta.imap.acl;

import dev.staffetta.model.Access;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.Rights;
import java.util.Optional;

/**
 * All folders of one account, also those that the user may not see, and the user's access to it.
 * Names are the owner's.
 */
public record AccountFolders(Access access, FolderTree tree) {
  /** The mailbox of a name, whatever the user's rights. */
  Optional<FolderAccess> find(String name) {
    return tree.mailbox(name).map(id -> new FolderAccess(id, access.rightsOn(id)));
  }

  /** Whether the user may give a folder this name: k on its nearest parent (RFC 4314 4). */
  public boolean mayCreate(String name) {
    return !name.isEmpty()
        && tree.nearestParent(name)
            .map(access::rightsOn)
            .orElse(access.accountRights())
            .has(Rights.CREATE);
  }
}
