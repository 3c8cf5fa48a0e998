package dev.staffetta.jmap.mail;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.config.JmapSettings;
import dev.staffetta.jmap.Capability;
import dev.staffetta.jmap.Json;

/** The mail capability (RFC 8621 1.3.1). */
public enum MailCapability implements Capability {
  MAIL;

  /** Octets of a folder's own name. */
  static final int LONGEST_NAME = 490;

  /** A mail in more is no mail that somebody filed. */
  static final int MOST_MAILBOXES = 100;

  @Override
  public String uri() {
    return "urn:ietf:params:jmap:mail";
  }

  @Override
  public ObjectNode ofAccount(JmapSettings settings) {
    ObjectNode json = Json.object();
    json.put("maxMailboxesPerEmail", MOST_MAILBOXES);
    json.put("maxMailboxDepth", settings.maxMailboxDepth());
    json.put("maxSizeMailboxName", LONGEST_NAME);
    json.put("maxSizeAttachmentsPerEmail", settings.maxUploadSizeInBytes());
    ArrayNode orders = json.putArray("emailQuerySortOptions");
    EmailFilter.ORDERS.keySet().stream().sorted().forEach(orders::add);
    return json.put("mayCreateTopLevelMailbox", true);
  }
}
