package dev.staffetta.jmap.mail;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.config.JmapSettings;
import dev.staffetta.jmap.JmapCapability;
import dev.staffetta.jmap.JmapJson;

/** The mail capability (RFC 8621 1.3.1). */
public enum MailCapability implements JmapCapability {
  MAIL;

  /** The maximum length in octets of a folder's name, excluding its parents. */
  static final int MAX_NAME_LENGTH = 490;

  /** The maximum number of mailboxes per email; more than any user would file by hand. */
  static final int MAX_MAILBOXES = 100;

  @Override
  public String uri() {
    return "urn:ietf:params:jmap:mail";
  }

  @Override
  public ObjectNode accountProperties(JmapSettings settings) {
    ObjectNode json = JmapJson.object();
    json.put("maxMailboxesPerEmail", MAX_MAILBOXES);
    json.put("maxMailboxDepth", settings.maxMailboxDepth());
    json.put("maxSizeMailboxName", MAX_NAME_LENGTH);
    json.put("maxSizeAttachmentsPerEmail", settings.maxAttachmentsSizeInBytes());
    ArrayNode orders = json.putArray("emailQuerySortOptions");
    EmailQueryParser.ORDERS.keySet().stream().sorted().forEach(orders::add);
    return json.put("mayCreateTopLevelMailbox", true);
  }
}
