package dev.staffetta.inbound.spamtraining;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.ImmutableIntArray;
import dev.staffetta.inbound.spamtraining.SpamTrainingCommand.Change;
import dev.staffetta.inbound.spamtraining.SpamTrainingCommand.Forget;
import dev.staffetta.inbound.spamtraining.SpamTrainingCommand.LabelMessages;
import dev.staffetta.inbound.spamtraining.SpamTrainingCommand.SkipMessage;
import dev.staffetta.inbound.spamtraining.SpamTrainingCommand.Train;
import dev.staffetta.model.ContentId;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.spam.TrainingSample;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

class SpamTrainingStateTest {
  private static final ActorRef<EntityReply<Done>> NOBODY =
      TestInbox.<EntityReply<Done>>create().getRef();

  private static Change train(long content, boolean isJunk, int... features) {
    TrainingSample sample =
        new TrainingSample(
            ImmutableIntArray.copyOf(features), isJunk, false, LocalDate.ofEpochDay(20_000));
    return new Train(new ContentId(0, content), sample, NOBODY);
  }

  private static SpamTrainingState after(SpamTrainingState training, Change... commands) {
    SpamTrainingState now = training;
    for (Change command : commands) {
      for (SpamTrainingChange change : command.decide(now, Done.getInstance()).changes()) {
        now = change.applyTo(now);
      }
    }
    return now;
  }

  @Test
  void repeatedFeedbackTrainsNothing() {
    SpamTrainingState training =
        after(SpamTrainingState.NONE, train(1, true, 5, 6), train(1, true, 5, 6));
    assertThat(training.model().spamCount()).isEqualTo(1);
  }

  @Test
  void reclassifyingUndoesTheEarlierTraining() {
    SpamTrainingState training =
        after(SpamTrainingState.NONE, train(1, true, 5, 6), train(1, false, 5, 6));
    assertThat(training.model().spamCount()).isZero();
    assertThat(training.model().hamCount()).isEqualTo(1);
    assertThat(training.judged(new ContentId(0, 1))).contains(false);
  }

  private static Change learn(long content, boolean isJunk, int... features) {
    Train said = (Train) train(content, isJunk, features);
    return new Train(said.content(), said.lesson(), true, NOBODY);
  }

  /** Manual training overrides automatic training, whichever comes first. */
  @Test
  void manualTrainingOverridesAutomaticTraining() {
    SpamTrainingState said = after(SpamTrainingState.NONE, train(1, true, 5, 6));
    assertThat(after(said, learn(1, false, 5, 6))).isEqualTo(said);
    SpamTrainingState learnt = after(said, learn(2, false, 7));
    assertThat(learnt.model().hamCount()).isEqualTo(1);
    assertThat(after(learnt, train(2, true, 7)).model().hamCount()).isZero();
    SpamTrainingState unread = after(said, judge(true, 3));
    assertThat(after(unread, learn(4, false, 8))).as("it may be like that").isEqualTo(unread);
  }

  @Test
  void onlyTheLatest2000VerdictsAreRemembered() {
    SpamTrainingState training = SpamTrainingState.NONE;
    for (int i = 0; i < 2100; i++) {
      training = after(training, train(i, true, 5));
    }
    assertThat(training.order()).hasSize(2000);
    assertThat(training.judged()).hasSize(2000);
    assertThat(training.judged(new ContentId(0, 99))).isEmpty();
    assertThat(training.model().spamCount()).isEqualTo(2100);
  }

  @Test
  void forgetResetsAllTraining() {
    SpamTrainingState training =
        after(SpamTrainingState.NONE, train(1, true, 5), new Forget(NOBODY));
    assertThat(training).isEqualTo(SpamTrainingState.NONE);
    assertThat(new Forget(NOBODY).decide(training, Done.getInstance()).changes()).isEmpty();
  }

  @Test
  void largeModelIsRestoredFromItsSegments() {
    Random random = new Random(1);
    SpamTrainingState training = SpamTrainingState.NONE;
    for (int i = 0; i < 40; i++) {
      int[] features = random.ints(2000).sorted().distinct().toArray();
      training = after(training, train(i, i % 2 == 0, features));
    }
    List<SpamTrainingState.ModelSegment> pieces = training.segments();
    assertThat(pieces).hasSizeGreaterThan(1).allMatch(piece -> piece.bytes().size() <= 131_072);
    SpamTrainingState again = training.root().withSegments(List.copyOf(pieces));
    assertThat(again.model().toBytes()).isEqualTo(training.model().toBytes());
    assertThat(again.judged()).isEqualTo(training.judged());
    assertThat(again.order()).isEqualTo(training.order());
  }

  private static Change judge(boolean isJunk, long... contents) {
    return new LabelMessages(
        Arrays.stream(contents).mapToObj(content -> new ContentId(0, content)).toList(),
        isJunk,
        LocalDate.ofEpochDay(20_000),
        NOBODY);
  }

  @Test
  void verdictIsRecordedBeforeTheMessageIsReadAndCountsOnce() {
    SpamTrainingState noted = after(SpamTrainingState.NONE, judge(true, 1, 2), judge(true, 1));
    assertThat(noted.unread()).hasSize(2);
    assertThat(noted.model().spamCount()).isEqualTo(2);
    SpamTrainingState read = after(noted, train(1, true, 5, 6), train(2, true, 5, 7));
    assertThat(read.unread()).isEmpty();
    assertThat(read.model().toBytes())
        .isEqualTo(
            after(SpamTrainingState.NONE, train(1, true, 5, 6), train(2, true, 5, 7))
                .model()
                .toBytes());
  }

  /** Any number of times, before and after the message is read. */
  @Test
  void reclassifyingWhileTheMessageIsReadTakesEffect() {
    byte[] good = after(SpamTrainingState.NONE, train(1, false, 5, 6)).model().toBytes();
    for (List<Change> deeds :
        List.of(
            List.of(judge(true, 1), judge(false, 1), train(1, false, 5, 6)),
            List.of(train(1, true, 5, 6), judge(false, 1), train(1, false, 5, 6)),
            List.of(train(1, false, 5, 6), judge(true, 1), judge(false, 1), train(1, false, 5, 6)),
            List.of(
                train(1, true, 5, 6),
                judge(false, 1),
                judge(true, 1),
                judge(false, 1),
                train(1, false, 5, 6)))) {
      SpamTrainingState training = after(SpamTrainingState.NONE, deeds.toArray(Change[]::new));
      assertThat(training.unread()).isEmpty();
      assertThat(training.judged(new ContentId(0, 1))).contains(false);
      assertThat(training.model().toBytes()).isEqualTo(good);
    }
  }

  @Test
  void aMessageDeletedBeforeItIsReadTrainsNothing() {
    SpamTrainingState training =
        after(SpamTrainingState.NONE, judge(true, 1), new SkipMessage(new ContentId(0, 1), NOBODY));
    assertThat(training.model().spamCount()).isZero();
    assertThat(training.judged()).isEmpty();
    assertThat(training.unread()).isEmpty();
  }

  @Test
  void snapshotKeepsVerdictsOnMessagesNotYetRead() {
    SpamTrainingState training =
        after(SpamTrainingState.NONE, train(1, true, 5), judge(false, 1), judge(true, 2));
    SpamTrainingState again = training.root().withSegments(List.copyOf(training.segments()));
    assertThat(again.unread()).isEqualTo(training.unread()).hasSize(2);
  }
}
