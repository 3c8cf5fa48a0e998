package dev.staffetta.incoming;

import dev.staffetta.authentication.ForgedResults;
import dev.staffetta.ports.Envelope;
import dev.staffetta.ports.Examiner.Examination;
import dev.staffetta.ports.Examiner.Judgement;
import dev.staffetta.ports.SpooledMessage;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/**
 * The check on a message from a trusted host: it is accepted unchanged, except for authentication
 * results that claim to be ours.
 */
record TrustedMail(ForgedResults cleaned) implements Examination {
  @Override
  public ByteString take(ByteString octets) {
    return cleaned.take(octets);
  }

  @Override
  public ByteString finish() {
    return cleaned.finish();
  }

  @Override
  public CompletionStage<Judgement> judge(Envelope envelope, SpooledMessage message) {
    return CompletableFuture.completedStage(
        new Judgement(Optional.empty(), ByteString.emptyByteString(), false));
  }
}
