package dev.staffetta.inbound.spamtraining;

import static java.util.concurrent.CompletableFuture.completedStage;

import dev.staffetta.async.Stages;
import dev.staffetta.config.IncomingSettings;
import dev.staffetta.inbound.correspondents.ContactTracker;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.MailboxId;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.DomainSettingsStore;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.sharding.EntityHostFactory;
import dev.staffetta.sharding.EntitySharding;
import dev.staffetta.sharding.RollingUpgradeGate;
import dev.staffetta.spam.SpamFeatureSet;
import dev.staffetta.store.Store;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Takes what the spam filter learns from: users' feedback, imported folders and the operator's
 * samples. Also erases it. Thread-safe.
 */
public final class SpamTraining implements AutoCloseable {
  private final Dependencies with;
  private final SpamPoolStore pools;
  private final EarlierSpamModels earlierModels;
  private final SpamTrainingJob job;
  private final SpamFeedbackDispatcher labelDispatcher =
      new SpamFeedbackDispatcher(SpamFeedbackDispatcher.TIMEOUT);
  private final SpamFeedbackDispatcher moveDispatcher =
      new SpamFeedbackDispatcher(SpamFeedbackDispatcher.TIMEOUT);

  /**
   * What training needs.
   *
   * @param currentAddress tells whose shared pools an account contributes to
   * @param externalTrainer an external filter that is trained too
   */
  public record Dependencies(
      IncomingSettings.SpamTraining settings,
      Store store,
      ContentStore contents,
      Mailboxes mailboxes,
      Folders folders,
      DomainSettingsStore domains,
      SpamVoters voters,
      Function<AccountId, CompletionStage<AccountId>> currentAddress,
      ContactTracker contacts,
      ExternalTrainer externalTrainer,
      Materializer materializer,
      Clock clock) {

    /** A message of an account; empty if it is gone. */
    CompletionStage<Optional<LazyMessageFeatures>> stored(AccountId account, ContentId content) {
      return contents
          .summariesOfExisting(account, List.of(content))
          .thenCompose(
              found ->
                  found.get(0).isEmpty()
                      ? completedStage(Optional.empty())
                      : LazyMessageFeatures.of(
                              contents, account, content, found.get(0).get(), materializer)
                          .thenApply(Optional::of));
    }
  }

  /** An external spam filter that also receives users' training. */
  public interface ExternalTrainer {
    /** No external filter. */
    ExternalTrainer NONE = (size, bytes, isJunk) -> {};

    /** Trains the filter on a labelled message. Neither blocks nor fails. */
    void train(long size, Source<ByteString, NotUsed> bytes, boolean isJunk);
  }

  /** Creates the service, and starts hosting the entities of earlier releases' models. */
  public SpamTraining(
      Dependencies with,
      EntitySharding sharding,
      EntityHostFactory hosts,
      RollingUpgradeGate gate) {
    this.with = with;
    this.pools = new SpamPoolStore(with.store(), gate);
    this.earlierModels =
        new EarlierSpamModels(sharding, with.materializer().system(), with.clock());
    this.job = new SpamTrainingJob(with, pools, earlierModels);
    earlierModels.start(hosts, this::loadForEarlierModel);
  }

  /** Starts building the models of the partitions that this node leads. */
  public void start() {
    job.start();
  }

  /** Call this before the store is closed. */
  @Override
  public void close() {
    job.close();
  }

  public SpamVoters voters() {
    return with.voters();
  }

  /** The operator's view of the cluster's model. */
  public ClusterSpamTraining cluster() {
    return new ClusterSpamTraining(with, pools);
  }

  /** Mail was imported into a mailbox. If that is INBOX or Junk, the filter learns from it. */
  public void onImported(MailboxId mailbox) {
    labelDispatcher.submit(
        mailbox.account(),
        () ->
            with.folders()
                .tree(mailbox.account())
                .thenApply(
                    tree -> {
                      FolderRole role = FolderRole.of(tree, mailbox);
                      if (role == FolderRole.INBOX || role == FolderRole.JUNK) {
                        sampleFolders(mailbox.account());
                      }
                      return Done.getInstance();
                    }));
  }

  /**
   * A domain takes its samples back if it stays out of the cluster's model, or joins another
   * tenant.
   */
  public CompletionStage<Void> afterSettingsChange(String domain, Set<String> names) {
    boolean changesTenant = names.contains(DomainSettings.SHARING_GROUP.name());
    if (!(changesTenant || names.contains(DomainSettings.SPAM_SHARING.name()))
        || !pools.isAvailable()) {
      return Stages.done();
    }
    return with.domains()
        .current(domain)
        .thenCompose(
            settings ->
                PoolId.sharesWithCluster(settings) && !changesTenant
                    ? Stages.done()
                    : pools.withdraw(PoolId.CLUSTER, domain));
  }

  /** An account is about to be removed, or renamed into another domain. Idempotent. */
  public CompletionStage<Void> beforeLeavingDomain(AccountId account) {
    return pools.isAvailable()
        ? pools.withdraw(PoolId.ofDomain(account.domain()), account.key())
        : Stages.done();
  }

  /** Deletes a purged account's correspondents. Idempotent. */
  public CompletionStage<Done> forgetCorrespondents(AccountId account) {
    return with.contacts().forget(account);
  }

  /** Deletes the model that an earlier release kept for a domain or account's key. Idempotent. */
  public CompletionStage<Done> forgetEarlierModel(String owner) {
    return earlierModels.forget(owner);
  }

  /** Takes the samples of a domain or account's key out of the cluster's pool. Idempotent. */
  public CompletionStage<Void> withdrawFromCluster(String owner) {
    return pools.isAvailable() ? pools.withdraw(PoolId.CLUSTER, owner) : Stages.done();
  }

  Dependencies dependencies() {
    return with;
  }

  SpamPoolStore pools() {
    return pools;
  }

  EarlierSpamModels earlierModels() {
    return earlierModels;
  }

  /** Has an account's pool filled from its folders, in the background. */
  void sampleFolders(AccountId account) {
    if (with.settings().isOn() && pools.isAvailable()) {
      labelDispatcher.submit(
          account, () -> pools.requestSampling(account).thenApply(done -> Done.getInstance()));
    }
  }

  /**
   * Records a user's feedback. On completion it is persisted, unless the store was slow to respond.
   * Never fails.
   */
  CompletionStage<Done> onFeedback(
      AccountId user, SpamFeedback feedback, List<ContentId> messages) {
    if (!with.settings().isOn() || messages.isEmpty()) {
      return completedStage(Done.getInstance());
    } else if (pools.isAvailable()) {
      return labelDispatcher.submit(
          user,
          () ->
              pools
                  .addFeedback(user, feedback, messages, with.clock().instant())
                  .thenApply(done -> Done.getInstance()));
    }
    return labelDispatcher.submit(
        user, () -> earlierModels.label(user, messages, feedback == SpamFeedback.SPAM));
  }

  /**
   * The user moved messages into Junk or out of it, which decides whether their forwarders are
   * trusted.
   */
  CompletionStage<Done> onMoved(AccountId user, List<ContentId> messages, boolean isJunk) {
    return moveDispatcher.submit(
        user,
        () ->
            Stages.each(
                    messages,
                    content ->
                        with.stored(user, content)
                            .thenCompose(message -> message.orElseThrow().contactKeys())
                            .thenCompose(
                                keys ->
                                    isJunk
                                        ? with.contacts().distrustForwarders(user, keys)
                                        : with.contacts().trustForwarders(user, keys)))
                .thenApply(done -> Done.getInstance()));
  }

  /** The user answered messages, which adds their authors to the user's contacts. */
  CompletionStage<Done> onAnswered(AccountId user, List<ContentId> messages, boolean isInJunk) {
    return with.contents()
        .summariesOfExisting(user, messages)
        .thenCompose(
            found -> {
              found.stream()
                  .flatMap(Optional::stream)
                  .forEach(message -> with.contacts().recordAnswered(user, message.envelope()));
              return pools.isAvailable() && !isInJunk
                  ? onFeedback(user, SpamFeedback.ANSWERED, messages)
                  : completedStage(Done.getInstance());
            });
  }

  private CompletionStage<Optional<SpamFeatureSet>> loadForEarlierModel(
      String account, ContentId content, boolean isJunk) {
    return with.stored(AccountId.ofKey(account), content)
        .thenCompose(
            found -> {
              found.ifPresent(
                  message -> with.externalTrainer().train(message.size(), message.bytes(), isJunk));
              return found
                  .map(message -> message.features().thenApply(Optional::of))
                  .orElseGet(() -> completedStage(Optional.empty()));
            });
  }
}
