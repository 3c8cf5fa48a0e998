package dev.staffetta.sharing;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Rights;
import dev.staffetta.model.ShareNotification;
import dev.staffetta.model.ShareNotifications;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.sharing.proto.SharingProto;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.pekko.util.ByteString;

/** Keeps each user's {@link ShareNotifications} in an account note. */
record NotificationStore(AccountDataStore accountData, ChangeFeed changes) {
  private static final String NAME = "share-notifications";

  CompletionStage<ShareNotifications> read(AccountId user) {
    return accountData.read(user, NAME).thenApply(NotificationStore::decode);
  }

  CompletionStage<Void> change(AccountId user, UnaryOperator<ShareNotifications> change) {
    return accountData
        .change(
            user,
            NAME,
            stored -> {
              ShareNotifications before = decode(stored);
              ShareNotifications after = change.apply(before);
              return after.equals(before)
                  ? AccountDataStore.Change.none(stored, false)
                  : new AccountDataStore.Change<>(
                      Optional.of(encode(after)), Optional.empty(), true);
            })
        .thenAccept(
            hasChanged -> {
              if (hasChanged) {
                changes.announce(user);
              }
            });
  }

  private static ByteString encode(ShareNotifications all) {
    SharingProto.Notifications.Builder stored =
        SharingProto.Notifications.newBuilder()
            .setState(all.state())
            .setOldestState(all.oldestState());
    for (ShareNotification one : all.list()) {
      SharingProto.Notification.Builder added =
          stored
              .addListBuilder()
              .setId(one.id())
              .setCreatedMillis(one.created().toEpochMilli())
              .setOwner(encode(one.folder().account()))
              .setMailbox(one.folder().number())
              .setName(one.name())
              .setOldRights(one.oldRights().bits())
              .setNewRights(one.newRights().bits());
      one.changedBy().ifPresent(actor -> added.setChangedBy(encode(actor)));
    }
    all.removed().forEach(one -> stored.addRemovedBuilder().setId(one.id()).setState(one.state()));
    return ByteString.fromArrayUnsafe(stored.build().toByteArray());
  }

  private static SharingProto.Account encode(AccountId account) {
    return SharingProto.Account.newBuilder()
        .setKey(account.key())
        .setAddress(account.address())
        .build();
  }

  private static ShareNotifications decode(Optional<ByteString> note) {
    try {
      SharingProto.Notifications stored =
          SharingProto.Notifications.parseFrom(
              note.orElse(ByteString.emptyByteString()).asByteBuffer());
      return new ShareNotifications(
          stored.getState(),
          stored.getOldestState(),
          stored.getListList().stream().map(NotificationStore::decode).toList(),
          stored.getRemovedList().stream()
              .map(one -> new ShareNotifications.Removal(one.getId(), one.getState()))
              .toList());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot read an account's share notifications", e);
    }
  }

  private static ShareNotification decode(SharingProto.Notification stored) {
    return new ShareNotification(
        stored.getId(),
        Instant.ofEpochMilli(stored.getCreatedMillis()),
        stored.hasChangedBy() ? Optional.of(decode(stored.getChangedBy())) : Optional.empty(),
        new MailboxId(decode(stored.getOwner()), stored.getMailbox()),
        stored.getName(),
        new Rights(stored.getOldRights()),
        new Rights(stored.getNewRights()));
  }

  private static AccountId decode(SharingProto.Account stored) {
    return new AccountId(stored.getAddress(), stored.getKey());
  }
}
