package dev.staffetta.backup.restore;

import dev.staffetta.backup.proto.GrantStep;
import dev.staffetta.model.Access;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.ports.SharedSubscriptions;
import dev.staffetta.sharing.SharingNote;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the grants in a backup that were made by, or to, accounts that a restore has recreated.
 * Grants between other accounts are left alone, since they may have been revoked on purpose.
 *
 * @param recreated the new address of each such account
 */
record SavedGrants(SavedCluster saved, SavedOrigins origins, Map<AccountId, String> recreated) {
  /** The steps for one recreated account. Those of all accounts have each grant once. */
  List<GrantStep> of(AccountId account) {
    SharingNote note = note(account);
    return Stream.concat(
            note.grantees().stream().map(user -> step(account, note, user, note(user))),
            note.owners().stream()
                .filter(owner -> !recreated.containsKey(owner))
                .map(owner -> step(owner, note(owner), account, note)))
        .flatMap(Optional::stream)
        .toList();
  }

  private Optional<GrantStep> step(
      AccountId owner, SharingNote ownersNote, AccountId user, SharingNote usersNote) {
    Access grant = ownersNote.grantTo(owner, user, usersNote);
    if (grant.isEmpty() || saved.account(owner).isEmpty() || saved.account(user).isEmpty()) {
      return Optional.empty();
    }
    GrantStep.Builder step =
        GrantStep.newBuilder()
            .setOwner(party(owner, ownersNote))
            .setGrantee(party(user, usersNote));
    grant
        .team()
        .ifPresent(
            team ->
                step.setIsTeamGrant(true)
                    .setIsReadOnly(team.isReadOnly())
                    .setMaySendAs(team.maySendAs()));
    SharedSubscriptions subscriptions = saved.data(user, SharedSubscriptions.CODEC);
    saved
        .account(owner)
        .map(row -> row.folders())
        .orElse(Map.of())
        .forEach(
            (name, number) -> {
              if (subscriptions.isSubscribed(grant, new MailboxId(owner, number))
                  != grant.team().isPresent()) {
                step.addToggledSubscriptionsBuilder().setName(name).setMailbox(number);
              }
              if (grant.folders().containsKey(number)) {
                step.addFoldersBuilder()
                    .setName(name)
                    .setMailbox(number)
                    .setRights(grant.folderGrant(number).toString());
              }
            });
    return Optional.of(step.build());
  }

  private GrantStep.Party.Builder party(AccountId account, SharingNote note) {
    return GrantStep.Party.newBuilder()
        .setKey(account.key())
        .setOrigin(origins.of(account).orElseThrow())
        .setIncarnation(note.incarnation())
        .setRecreatedAs(recreated.getOrDefault(account, ""));
  }

  private SharingNote note(AccountId account) {
    return saved.data(account, SharingNote.CODEC);
  }
}
