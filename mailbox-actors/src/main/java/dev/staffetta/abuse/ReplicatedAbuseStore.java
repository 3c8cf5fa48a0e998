package dev.staffetta.abuse;

import dev.staffetta.account.auth.AccountLocator;
import dev.staffetta.config.AbuseMode;
import dev.staffetta.domain.entity.AddressResolution;
import dev.staffetta.domain.recipient.RecipientResolver;
import dev.staffetta.limits.RecentAccountData;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Sender;
import dev.staffetta.ports.DomainSettingsStore;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.WriteBatch;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;

/** Keeps an account's counts as account data, and a domain's in one key of its partition. */
public final class ReplicatedAbuseStore implements AbuseStore {

  private static final int MAX_ATTEMPTS = 20;

  private final Store store;
  private final RecentAccountData accountData;
  private final RecipientResolver recipients;
  private final AccountLocator accounts;
  private final DomainSettingsStore domainSettings;
  private final ClusterAbuseMode clusterMode;

  public ReplicatedAbuseStore(
      RecentAccountData accountData,
      RecipientResolver recipients,
      AccountLocator accounts,
      DomainSettingsStore domainSettings,
      ClusterAbuseMode clusterMode) {
    this.store = accountData.store();
    this.accountData = accountData;
    this.recipients = recipients;
    this.accounts = accounts;
    this.domainSettings = domainSettings;
    this.clusterMode = clusterMode;
  }

  @Override
  public CompletionStage<SenderProfile> profile(Sender sender) {
    return locate(sender)
        .thenCompose(
            found ->
                found
                    .map(this::readProfile)
                    .orElseGet(
                        () ->
                            CompletableFuture.completedStage(
                                SenderProfile.of(sender, AbuseMode.OFF))));
  }

  @Override
  public CompletionStage<SendingHistory> history(Sender sender) {
    if (sender.account().isPresent()) {
      return accountData.read(sender.account().get(), SendingHistoryCodec.CODEC);
    }
    String domain = sender.domain();
    return store
        .readRecent(store.partitionOf(domain), replica -> replica.get(key(domain)))
        .thenCompose(
            recent ->
                recent
                    .map(read -> CompletableFuture.completedStage(read.value()))
                    .orElseGet(() -> readAtLeader(domain)))
        .thenApply(ReplicatedAbuseStore::decode);
  }

  @Override
  public <R> CompletionStage<R> change(
      Sender sender, Function<SendingHistory, AccountDataStore.Change<SendingHistory, R>> change) {
    if (sender.account().isPresent()) {
      return accountData.all().change(sender.account().get(), SendingHistoryCodec.CODEC, change);
    }
    String domain = sender.domain();
    return CompareAndSet.retry(
        MAX_ATTEMPTS,
        () ->
            readAtLeader(domain)
                .thenCompose(stored -> write(domain, stored, change.apply(decode(stored)))));
  }

  private CompletionStage<Optional<Sender>> locate(Sender sender) {
    if (sender.account().isPresent()) {
      return accounts
          .byKey(sender.account().get())
          .thenApply(found -> found.map(located -> Sender.of(located.account())));
    }
    return recipients
        .resolve(new MailAddress("postmaster", sender.domain()))
        .thenApply(
            found ->
                found instanceof AddressResolution.NoSuchDomain
                    ? Optional.empty()
                    : Optional.of(sender));
  }

  private CompletionStage<SenderProfile> readProfile(Sender sender) {
    return sender
        .account()
        .map(account -> accountData.read(account, AbuseOverride.CODEC))
        .orElseGet(() -> CompletableFuture.completedStage(AbuseOverride.NONE))
        .thenCompose(
            override ->
                domainSettings
                    .cached(sender.domain())
                    .thenCombine(
                        clusterMode.cached(),
                        (domain, mode) -> SenderProfile.of(sender, override, domain, mode)));
  }

  private CompletionStage<Optional<byte[]>> readAtLeader(String domain) {
    int partition = store.partitionOf(domain);
    return store
        .outages()
        .orRefuse(partition, () -> store.getAtLeader(partition, List.of(key(domain))))
        .thenApply(values -> values.get(0));
  }

  private <R> CompletionStage<R> write(
      String domain, Optional<byte[]> before, AccountDataStore.Change<SendingHistory, R> change) {
    if (change.value().isEmpty()) {
      return CompletableFuture.completedStage(change.result());
    }
    byte[] key = key(domain);
    WriteBatch.Builder batch = WriteBatch.builder().requireUnchanged(key, before);
    SendingHistoryCodec.CODEC
        .encode(change.value().get())
        .ifPresentOrElse(bytes -> batch.put(key, bytes.toArray()), () -> batch.delete(key));
    return store
        .writeAtLeader(store.partitionOf(domain), batch.build())
        .thenApply(written -> change.result());
  }

  private static SendingHistory decode(Optional<byte[]> stored) {
    return SendingHistoryCodec.CODEC.decode(stored.map(ByteString::fromArrayUnsafe));
  }

  private static byte[] key(String domain) {
    return KeyFamily.DOMAIN_SENDING_HISTORY.key().text(domain).build();
  }
}
