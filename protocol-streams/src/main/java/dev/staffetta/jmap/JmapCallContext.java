package dev.staffetta.jmap;

import dev.staffetta.config.JmapSettings;
import dev.staffetta.jmap.sharing.JmapAccounts;
import dev.staffetta.jmap.sharing.SharingCapability;
import dev.staffetta.model.Access;
import dev.staffetta.model.AccountId;
import dev.staffetta.ports.Accounts.AuthenticatedSession;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The context shared by the method calls of one request.
 *
 * @param access who asks, in which account, and with which rights
 * @param unrestrictedPorts not for methods, which use {@link #ports}
 * @param uploads takes what calls upload
 * @param created what the request has created so far
 * @param using the capabilities that the client knows
 * @param credential what the client logged in by, see {@link AuthenticatedSession#credential}
 * @param readBudget how many bytes of blobs the request may still read
 */
public record JmapCallContext(
    Access access,
    JmapPorts unrestrictedPorts,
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
        Access.own(account),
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
    return JmapIds.of(account());
  }

  /** Whether the client said that it uses this. */
  public boolean uses(JmapCapability capability) {
    return using.contains(capability.uri());
  }

  /** The account that the call names: the user's own, or one that is shared with them. */
  public AccountId account() {
    return access.owner();
  }

  /** Who is logged in. */
  public AccountId user() {
    return access.user();
  }

  /** The ports, which show only the account's mail and folders that the user may see. */
  public JmapPorts ports() {
    return unrestrictedPorts.limitedTo(access, uses(SharingCapability.MAIL_SHARE));
  }

  /** The same request in the account with this id; empty if the user has no such account. */
  public CompletionStage<Optional<JmapCallContext>> inAccount(String accountId) {
    return JmapAccounts.find(unrestrictedPorts, user(), accountId)
        .thenApply(
            found ->
                found.map(
                    other ->
                        new JmapCallContext(
                            other,
                            unrestrictedPorts,
                            settings,
                            uploads,
                            created,
                            using,
                            credential,
                            readBudget)));
  }

  /** The same request in the source account of a {@code /copy} method (RFC 8620 5.4). */
  public CompletionStage<JmapCallContext> inSourceAccount(MethodArguments arguments) {
    return inAccount(arguments.string("fromAccountId"))
        .thenApply(
            found ->
                found.orElseThrow(
                    () ->
                        new JmapMethodException(
                            "fromAccountNotFound", "no such account for this user")));
  }
}
