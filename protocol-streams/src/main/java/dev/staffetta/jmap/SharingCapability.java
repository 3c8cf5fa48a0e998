package dev.staffetta.jmap;

/** The capabilities of RFC 9670 1.5 and of draft-ietf-jmap-mail-sharing. */
public enum SharingCapability implements JmapCapability {
  PRINCIPALS("urn:ietf:params:jmap:principals"),
  /** Appears only in accounts, never among the server's capabilities. */
  OWNER("urn:ietf:params:jmap:principals:owner"),
  MAIL_SHARE("urn:ietf:params:jmap:mail:share");

  private final String uri;

  SharingCapability(String uri) {
    this.uri = uri;
  }

  @Override
  public String uri() {
    return uri;
  }
}
