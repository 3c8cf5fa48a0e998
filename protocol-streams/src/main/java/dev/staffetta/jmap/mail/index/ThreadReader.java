package dev.staffetta.jmap.mail.index;

import dev.staffetta.jmap.mail.MailSummaries;
import dev.staffetta.mime.FieldReader;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Contents;
import dev.staffetta.ports.Contents.SmallStretch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Reads the keys by which new emails are assigned to threads. */
final class ThreadReader {
  /** Mails whose headers are read in one go: some 200 KB. */
  private static final int AT_ONCE = 64;

  private static final int GROUPS = 2;

  private final AccountId account;
  private final Contents contents;
  private final MailSummaries summaries;
  private final Materializer materializer;

  ThreadReader(AccountId account, Contents contents, Materializer materializer) {
    this.account = account;
    this.contents = contents;
    this.summaries = new MailSummaries(contents, account);
    this.materializer = materializer;
  }

  /** The keys of mails in their order; those whose contents are gone are left out. */
  CompletionStage<List<ThreadKeys>> read(List<ContentId> mails) {
    return Source.from(mails)
        .grouped(AT_ONCE)
        .mapAsync(GROUPS, this::group)
        .mapConcat(keys -> keys)
        .runWith(Sink.seq(), materializer);
  }

  private CompletionStage<List<ThreadKeys>> group(List<ContentId> mails) {
    return summaries.read(mails, this::keys);
  }

  private CompletionStage<List<ThreadKeys>> keys(
      List<ContentId> mails, List<Optional<MessageSummary>> summaries) {
    List<ContentId> there = new ArrayList<>();
    List<MessageSummary> known = new ArrayList<>();
    for (int i = 0; i < mails.size(); i++) {
      if (summaries.get(i).isPresent()) {
        there.add(mails.get(i));
        known.add(summaries.get(i).get());
      }
    }
    return contents
        .readSmall(account, headers(there, known))
        .thenApply(headers -> keys(there, known, headers));
  }

  /** No summary has the References field. */
  private static List<SmallStretch> headers(List<ContentId> mails, List<MessageSummary> summaries) {
    List<SmallStretch> headers = new ArrayList<>(mails.size());
    for (int i = 0; i < mails.size(); i++) {
      int size = (int) Math.min(Contents.SMALL, summaries.get(i).headerSize());
      headers.add(SmallStretch.of(mails.get(i), summaries.get(i), 0, size));
    }
    return headers;
  }

  private static List<ThreadKeys> keys(
      List<ContentId> mails, List<MessageSummary> summaries, List<Optional<ByteString>> headers) {
    List<ThreadKeys> keys = new ArrayList<>(mails.size());
    for (int i = 0; i < mails.size(); i++) {
      keys.add(
          ThreadKeys.of(
              mails.get(i),
              summaries.get(i).envelope(),
              headers.get(i).map(ThreadReader::references).orElse("")));
    }
    return keys;
  }

  private static String references(ByteString header) {
    List<String> found = new ArrayList<>(1);
    FieldReader fields =
        new FieldReader(
            (name, value) -> {
              // There is one such field (RFC 5322 3.6).
              if (name.equals("references") && found.isEmpty()) {
                found.add(value);
              }
            });
    fields.offer(header.toArrayUnsafe());
    fields.finish();
    return found.isEmpty() ? "" : found.get(0);
  }
}
