package dev.staffetta.backup.restore;

import static dev.staffetta.backup.source.Blocking.await;

import dev.staffetta.backup.proto.AccountStep;
import dev.staffetta.backup.proto.AliasStep;
import dev.staffetta.backup.proto.DomainSettingsStep;
import dev.staffetta.backup.proto.DomainStep;
import dev.staffetta.backup.proto.FolderPosition;
import dev.staffetta.backup.proto.ListSettings;
import dev.staffetta.backup.proto.RestoreReply;
import dev.staffetta.backup.proto.RestoreStep;
import dev.staffetta.backup.source.Blocking;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.ListPolicy;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.Suspension;
import dev.staffetta.ports.AccountNoteStore;
import dev.staffetta.ports.Aliases;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.DirectoryListing;
import dev.staffetta.rules.SavedFilterSettings;
import dev.staffetta.system.MailSystem;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.util.ByteString;

/** Applies the steps of a partial restore through the ports. It changes nothing that exists. */
public final class NodeRestoreTarget implements RestoreTarget {
  private final MailSystem mail;
  private final Directory directory;
  private final FolderRestorer folders;

  public NodeRestoreTarget(MailSystem mail, Materializer materializer) {
    this.mail = mail;
    this.directory = mail.directory();
    this.folders = new FolderRestorer(mail, materializer);
  }

  @Override
  public RestoreReply apply(RestoreStep step) {
    return switch (step.getStepCase()) {
      case DOMAIN -> created(restore(step.getDomain()));
      case ACCOUNT -> restore(step.getAccount());
      case FOLDER -> folders.begin(step.getFolder());
      case ALIAS -> created(restore(step.getAlias()));
      case SETTINGS -> created(restore(step.getSettings()));
      case GRANT -> created(new GrantRestorer(mail).restore(step.getGrant()));
      case STEP_NOT_SET ->
          throw new IllegalArgumentException("this node does not know that step of a restore");
    };
  }

  @Override
  public FolderPosition append(Supplier<InputStream> batch) {
    try {
      return folders.append(batch.get());
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "the batch of messages is incomplete: " + e.getMessage(), e);
    }
  }

  private boolean restore(DomainStep step) {
    boolean isNew = isDone(directory.addDomain(step.getName()), Refusal.Code.ALREADYEXISTS);
    await(mail.dkimKeyRestorer().restore(step.getName(), step.getDkimKeysList()));
    return isNew;
  }

  private RestoreReply restore(AccountStep step) {
    AccountId saved = new AccountId(step.getAddress(), step.getKey());
    Optional<AccountId> existing =
        await(
                directory
                    .withCurrentAddress(saved)
                    .thenCompose(renamed -> directory.findAccount(renamed.mailAddress())))
            .filter(saved::equals)
            .or(() -> await(directory.findAccount(saved.mailAddress())));
    if (existing.isPresent()) {
      return RestoreReply.newBuilder().setName(existing.get().address()).build();
    }
    await(directory.importAccount(new AccountId(step.getAddress()), step.getPasswordHash()));
    AccountId account = await(directory.requireAccount(saved.mailAddress()));
    // A repeated step finds the account and does no more, so each of these is retried here.
    if (step.getIsSuspended()) {
      Suspension suspension =
          new Suspension(step.getSuspensionDefersMail(), step.getIsSuspendedByOperator());
      persevere(() -> mail.identities().suspensions().suspend(account, suspension));
    }
    if (step.hasQuotaBytes()) {
      persevere(() -> directory.setQuota(account, OptionalLong.of(step.getQuotaBytes())));
    }
    step.getNotesMap()
        .forEach(
            (name, note) ->
                restoreNote(account, name, ByteString.fromArrayUnsafe(note.toByteArray())));
    return RestoreReply.newBuilder().setName(account.address()).setIsCreated(true).build();
  }

  private void restoreNote(AccountId account, String name, ByteString note) {
    if (name.equals(SavedFilterSettings.NOTE)) {
      SavedFilterSettings saved = SavedFilterSettings.of(note);
      persevere(() -> mail.scripts().change(account, none -> saved.scripts()));
      persevere(() -> mail.vacationSettings().change(account, none -> saved.vacation()));
      persevere(() -> mail.senderLists().change(account, none -> saved.senders()));
    } else if (PartialRestorer.NOTES.contains(name)) {
      persevere(
          () ->
              mail.notes()
                  .change(
                      account,
                      name,
                      none ->
                          new AccountNoteStore.Change<>(
                              Optional.of(note), Optional.empty(), true)));
    }
  }

  private boolean restore(AliasStep step) {
    MailAddress address = address(step.getAddress());
    List<MailAddress> targets =
        step.getTargetsList().stream().map(NodeRestoreTarget::address).toList();
    if (step.getIsForward()) {
      await(
          directory.forward(
              new Aliases.Forward(
                  await(directory.requireAccount(address)), targets, step.getKeepsCopy())));
      return true;
    }
    DirectoryListing.Query named =
        DirectoryListing.Query.ALL.withDomain(address.domain()).withPrefix(step.getAddress());
    return await(directory.listing().aliases(named)).items().isEmpty()
        && isDone(
            step.hasList()
                ? directory.setListPolicy(address, targets, policy(step.getList()))
                : directory.addAlias(address, targets),
            Refusal.Code.ALREADYEXISTS);
  }

  private static ListPolicy policy(ListSettings list) {
    return new ListPolicy(
        ListPolicy.Posting.parse(list.getPosting()),
        list.getSendersList().stream().map(NodeRestoreTarget::address).toList(),
        list.getAddsListId(),
        list.getName(),
        list.getRewritesFrom());
  }

  /** Leaves out links to other domains, and the tenancy, which would revive revoked tokens. */
  private boolean restore(DomainSettingsStep step) {
    Map<String, String> missing = new HashMap<>(step.getValuesMap());
    missing
        .keySet()
        .removeAll(await(mail.domainSettings().current(step.getDomain())).values().keySet());
    missing.remove(DomainSettings.TENANCY.name());
    missing.remove(DomainSettings.ALIAS_OF.name());
    missing.remove(DomainSettings.ALIAS_DOMAINS.name());
    return !missing.isEmpty() && await(mail.domainSettings().change(step.getDomain(), missing));
  }

  private static MailAddress address(String text) {
    int at = text.lastIndexOf('@');
    if (at < 0) {
      throw new IllegalArgumentException("'" + text + "' is not an address");
    }
    return new MailAddress(text.substring(0, at), text.substring(at + 1));
  }

  private static void persevere(Supplier<CompletionStage<?>> change) {
    Blocking.retry(() -> await(change.get()));
  }

  /** Waits for a change; false if it was refused for this reason. */
  static boolean isDone(CompletionStage<?> change, Refusal.Code unless) {
    try {
      await(change);
      return true;
    } catch (Refusal e) {
      if (e.code() != unless) {
        throw e;
      }
      return false;
    }
  }

  private static RestoreReply created(boolean isCreated) {
    return RestoreReply.newBuilder().setIsCreated(isCreated).build();
  }
}
