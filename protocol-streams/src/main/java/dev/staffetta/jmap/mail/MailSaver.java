package dev.staffetta.jmap.mail;

import dev.staffetta.jmap.CallContext;
import dev.staffetta.jmap.SetRefused;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.MailboxId;
import dev.staffetta.ports.Spool;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.ports.UidSet;
import java.time.Instant;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Saves messages as new emails. */
record MailSaver(CallContext context) {
  /** A new mail. */
  record Saved(ContentId id, long size) {}

  /**
   * Saves a message in mailboxes, the first of which is given it first.
   *
   * @param keywords as JMAP has them
   */
  CompletionStage<Saved> save(
      Source<ByteString, NotUsed> bytes,
      Set<Long> mailboxes,
      Set<String> keywords,
      Instant receivedAt) {
    Spool.Writer writer = context.ports().spool().openMail();
    return bytes
        .runWith(
            Sink.foldAsync(Done.getInstance(), (done, chunk) -> append(writer, chunk)),
            context.ports().materializer())
        .thenCompose(done -> writer.finish())
        .whenComplete(
            (message, failure) -> {
              if (failure != null) {
                writer.discard();
              }
            })
        .thenCompose(
            message ->
                place(message, mailboxes, keywords, receivedAt)
                    .whenComplete((saved, failure) -> message.release()));
  }

  private CompletionStage<Done> append(Spool.Writer writer, ByteString chunk) {
    if (writer.size() + chunk.size() > context.settings().maxUploadSizeInBytes()) {
      throw new CompletionException(
          new SetRefused("tooLarge", "the message is larger than a message may be"));
    }
    return writer.append(chunk).thenApply(taken -> Done.getInstance());
  }

  private CompletionStage<Saved> place(
      SpooledMessage message, Set<Long> mailboxes, Set<String> keywords, Instant receivedAt) {
    Iterator<Long> left = mailboxes.iterator();
    MailboxId first = new MailboxId(context.account(), left.next());
    CompletionStage<Long> placed =
        new MailMover(context)
            .requireRoom(message.size() * mailboxes.size())
            .thenCompose(
                room ->
                    context
                        .ports()
                        .mailboxes()
                        .append(first, message, EmailChange.flags(keywords), receivedAt))
            .thenApply(appended -> appended.uid());
    while (left.hasNext()) {
      MailboxId next = new MailboxId(context.account(), left.next());
      placed =
          placed.thenCompose(
              uid ->
                  context
                      .ports()
                      .mailboxes()
                      .copy(first, UidSet.of(uid), next, ContentId.random())
                      .thenApply(copied -> uid));
    }
    return placed.thenApply(uid -> new Saved(message.content(), message.size()));
  }
}
