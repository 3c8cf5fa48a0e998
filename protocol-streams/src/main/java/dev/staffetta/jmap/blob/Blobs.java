package dev.staffetta.jmap.blob;

import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.jmap.mail.MailBlob;
import dev.staffetta.jmap.sieve.ScriptBlob;
import dev.staffetta.ports.AccountId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Opens any blob of an account, whatever its kind (RFC 8620 6.2). */
public final class Blobs {
  private Blobs() {}

  /** Opens one; empty: there is none of this id. */
  public static CompletionStage<Optional<MailBlob.Opened>> open(
      JmapPorts ports, AccountId account, String blobId) {
    return ScriptBlob.isOne(blobId)
        ? ScriptBlob.open(ports.scripts(), account, blobId)
        : MailBlob.of(blobId)
            .map(blob -> blob.open(ports.contents(), account))
            .orElseGet(() -> CompletableFuture.completedStage(Optional.empty()));
  }
}
