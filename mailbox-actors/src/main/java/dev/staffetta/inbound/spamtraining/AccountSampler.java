package dev.staffetta.inbound.spamtraining;

import static dev.staffetta.inbound.spamtraining.SpamTrainingJob.await;

import com.google.common.collect.Lists;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Message;
import dev.staffetta.model.MessageScans;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.SpamSignal;
import dev.staffetta.model.SystemFlags;
import dev.staffetta.model.UidSet;
import dev.staffetta.spam.learning.MessageProfile;
import dev.staffetta.spam.learning.SampleLabel;
import dev.staffetta.spam.learning.SpamSample;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns an account's feedback and folders into samples, for its own pool and those that it shares.
 * Blocks; one instance for each rebuild.
 */
final class AccountSampler {
  private static final Logger log = LoggerFactory.getLogger(AccountSampler.class);

  /** How many messages of feedback one rebuild reads, so that other accounts get their turn. */
  private static final int MAX_FEEDBACK_MESSAGES = 200;

  /**
   * How many of a folder's latest messages are taken, and how many are searched for answered ones.
   */
  private static final int MAX_FOLDER_SAMPLES = 100;

  private static final int MAX_SEARCHED = 2_000;
  private static final int MAX_ANSWERED_SAMPLES = 50;

  private final SpamTraining.Dependencies with;
  private final SpamPoolStore store;
  private final StoredPool pool;
  private final AccountId account;
  private final List<PoolMembership> memberships;
  private final Map<PoolId, Map<ByteString, SpamSample>> shared = new HashMap<>();

  AccountSampler(SpamTraining.Dependencies with, SpamPoolStore store, StoredPool pool) {
    this.with = with;
    this.store = store;
    this.pool = pool;
    this.account = await(with.currentAddress().apply(AccountId.ofKey(pool.id().name())));
    this.memberships =
        PoolMembership.of(account, await(with.domains().cached(account.domain())), with.settings());
  }

  /**
   * Processes the oldest feedback. The first report of spam also samples the folders, so that the
   * model has something to compare it with.
   *
   * @return whether that was all
   */
  boolean addFeedback(ReplicaReader replica) {
    boolean hadSpam = pool.has(SampleLabel::isSpam);
    List<KeyValueScan.Pair> pending =
        replica.first(pool.id().feedback(), MAX_FEEDBACK_MESSAGES + 1);
    int messages = 0;
    int done = 0;
    for (; done < pending.size() && messages < MAX_FEEDBACK_MESSAGES; done++) {
      SpamFeedback feedback = SpamFeedback.fromBytes(pending.get(done).value());
      feedback.messages().forEach(content -> addFeedback(feedback.kind(), content));
      messages += feedback.messages().size();
      pool.markDone(pending.get(done).key());
    }
    if (!hadSpam && pool.has(SampleLabel::isSpam)) {
      addFolders();
    }
    return done == pending.size();
  }

  /** Samples the latest messages of Junk, and of INBOX, with those that were answered. */
  void addFolders() {
    FolderTree tree = await(with.folders().tree(account));
    tree.folders()
        .forEach(
            (name, folder) -> {
              if (FolderRole.of(name, folder.use()) == FolderRole.JUNK) {
                folder
                    .mailbox()
                    .ifPresent(
                        junk ->
                            addNew(
                                latest(junk, MAX_FOLDER_SAMPLES),
                                SampleLabel.FILED,
                                MAX_FOLDER_SAMPLES));
              }
            });
    List<Message> inbox = latest(MailboxId.inboxOf(account), MAX_SEARCHED);
    addNew(
        inbox.stream().filter(message -> (message.flags() & SystemFlags.ANSWERED) != 0).toList(),
        SampleLabel.REPORTED_HAM,
        MAX_ANSWERED_SAMPLES);
    if (pool.has(SampleLabel::isSpam)) {
      addNew(inbox, SampleLabel.DELIVERED, MAX_FOLDER_SAMPLES);
    }
  }

  /** Passes the new samples on. A shared pool that is unavailable does without them. */
  void share() {
    shared.forEach(
        (target, samples) -> {
          try {
            await(store.put(target, samples));
          } catch (CompletionException e) {
            log.info(
                "{}: spam samples not shared with {}: {}",
                account,
                target.name(),
                Stages.cause(e).toString());
          }
        });
  }

  private void addFeedback(SpamFeedback.Kind kind, ContentId content) {
    Optional<SampleLabel> label = kind.labelAfter(pool.label(pool.id().sample(account, content)));
    if (label.isPresent()) {
      add(content, label.get())
          .filter(message -> kind != SpamFeedback.Kind.ANSWERED)
          .ifPresent(
              message ->
                  with.externalTrainer()
                      .train(message.size(), message.bytes(), label.get().isSpam()));
    }
  }

  private void addNew(List<Message> latestFirst, SampleLabel label, int limit) {
    for (Message message : latestFirst.subList(0, Math.min(limit, latestFirst.size()))) {
      if (pool.label(pool.id().sample(account, message.content())).isEmpty()) {
        add(message.content(), label)
            .filter(added -> label == SampleLabel.REPORTED_HAM)
            .ifPresent(
                answered -> with.contacts().recordAnswered(account, answered.summary().envelope()));
      }
    }
  }

  /** Returns the message; empty if it is gone. */
  private Optional<LazyMessageFeatures> add(ContentId content, SampleLabel label) {
    Optional<LazyMessageFeatures> message = await(with.stored(account, content));
    if (message.isPresent()) {
      MessageProfile profile = await(message.get().profile());
      for (PoolMembership member : memberships) {
        byte[] key = member.pool().sample(account, content);
        SpamSample sample =
            profile.toSample(
                label,
                member.source(),
                with.clock().instant(),
                SpamSignal.total(profile.signals()));
        if (member.pool().equals(pool.id())) {
          pool.put(key, sample);
        } else {
          shared
              .computeIfAbsent(member.pool(), first -> new HashMap<>())
              .put(ByteString.fromArray(key), sample);
        }
      }
    }
    return message;
  }

  private List<Message> latest(MailboxId mailbox, int limit) {
    MessageTable messages = await(with.mailboxes().view(mailbox)).messages();
    List<Message> latest = new ArrayList<>();
    await(
        MessageScans.forEach(
            messages,
            messages.spansOfNumbers(
                UidSet.range(Math.max(0, messages.size() - limit) + 1L, Integer.MAX_VALUE)),
            summary -> true,
            row -> latest.add(row)));
    return Lists.reverse(latest);
  }
}
