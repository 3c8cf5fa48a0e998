package dev.staffetta.jmap;

import dev.staffetta.config.JmapSettings;
import dev.staffetta.model.AccountId;
import dev.staffetta.ports.Accounts.AuthenticatedSession;
import java.util.List;

/**
 * The context shared by the method calls of one request.
 *
 * @param account who asks, and whose data it is
 * @param uploads takes what calls upload
 * @param created what the request has created so far
 * @param using the capabilities that the client knows
 * @param credential what the client logged in by, see {@link AuthenticatedSession#credential}
 * @param readBudget how many bytes of blobs the request may still read
 */
public record JmapCallContext(
    AccountId account,
    JmapPorts ports,
    JmapSettings settings,
    UploadHandler uploads,
    CreatedIds created,
    List<String> using,
    String credential,
    BlobReadBudget readBudget) {
  public JmapCallContext {
    using = List.copyOf(using);
  }

  /** Of a client that logged in by the account's own password. */
  public JmapCallContext(
      AccountId account,
      JmapPorts ports,
      JmapSettings settings,
      UploadHandler uploads,
      CreatedIds created,
      List<String> using) {
    this(
        account,
        ports,
        settings,
        uploads,
        created,
        using,
        AuthenticatedSession.OWN_PASSWORD,
        BlobReadBudget.of(settings));
  }

  /** By which clients know the account: addresses are no ids (RFC 8620 1.2). */
  public String accountId() {
    return JmapIds.of(account);
  }

  /** Whether the client said that it uses this. */
  public boolean uses(JmapCapability capability) {
    return using.contains(capability.uri());
  }
}
