package dev.staffetta.admin.account;

import dev.staffetta.admin.endpoint.AdminRequest;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/** Parses a whole list of accounts for the admin console, as the CLI does on its own machine. */
final class AccountCsvUpload {
  private static final int MAX_SIZE_IN_BYTES = 4 * 1024 * 1024;
  private static final int MAX_LINES = 50_000;
  private static final String TOO_LARGE =
      "the file has more than 50,000 lines or 4 MiB; split it, or use 'staffetta account import'";

  private AccountCsvUpload() {}

  static CompletionStage<List<AccountBatchReader.Batch>> parse(AdminRequest request) {
    int minPasswordLength = request.integer("min-password-length").orElse(1);
    return request.stream()
        .runFold(ByteString.emptyByteString(), AccountCsvUpload::append, request.materializer())
        .thenApplyAsync(bytes -> batches(decode(bytes), minPasswordLength));
  }

  private static ByteString append(ByteString before, ByteString chunk) {
    if (before.size() + chunk.size() > MAX_SIZE_IN_BYTES) {
      throw new IllegalArgumentException(TOO_LARGE);
    }
    return before.concat(chunk);
  }

  private static String decode(ByteString bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(bytes.asByteBuffer()).toString();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("the file is not valid UTF-8", e);
    }
  }

  private static List<AccountBatchReader.Batch> batches(String csv, int minPasswordLength) {
    if (csv.lines().skip(MAX_LINES).findAny().isPresent()) {
      throw new IllegalArgumentException(TOO_LARGE);
    }
    AccountBatchReader reader = new AccountBatchReader(csv.lines().iterator(), minPasswordLength);
    List<AccountBatchReader.Batch> batches = new ArrayList<>();
    while (reader.hasNext()) {
      batches.add(reader.next());
    }
    return batches;
  }
}
