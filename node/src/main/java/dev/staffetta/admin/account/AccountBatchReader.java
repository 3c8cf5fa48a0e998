package dev.staffetta.admin.account;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * Turns a whole CSV file into requests for {@link AccountImporter}, which sees neither the header
 * nor earlier lines. The CLI and the admin console both read their files with this class.
 *
 * <p>Not thread-safe.
 */
public final class AccountBatchReader {
  /** The minimum password length that webmail and the admin console require. */
  public static final int RECOMMENDED_PASSWORD_LENGTH = 8;

  private final AccountCsvReader rows;
  private final int minPasswordLength;
  private long shortPasswordCount;
  private long firstShortPasswordLine;

  /**
   * Reads the lines of a file from its beginning.
   *
   * @param minPasswordLength a line with a shorter plain password fails
   */
  public AccountBatchReader(Iterator<String> lines, int minPasswordLength) {
    this.rows = new AccountCsvReader(lines, 1);
    this.minPasswordLength = minPasswordLength;
  }

  /**
   * The body of one import request.
   *
   * @param firstLine the number of its first line in the file
   * @param csv for each line of the file, {@code "address","password"} or an empty line
   * @param failures the lines that were left out because they are invalid
   */
  public record Batch(long firstLine, String csv, List<AccountImporter.Failure> failures) {
    public Batch {
      failures = List.copyOf(failures);
    }
  }

  public boolean hasNext() {
    return rows.hasNext();
  }

  public Batch next() {
    long firstLine = rows.nextLine();
    StringJoiner csv = new StringJoiner("\n");
    List<AccountImporter.Failure> failures = new ArrayList<>();
    for (int i = 0; i < AccountImporter.MAX_LINES && rows.hasNext(); i++) {
      long line = rows.nextLine();
      AccountCsvParser.Row row = checkPasswordLength(rows.next(), line);
      if (row instanceof AccountCsvParser.Row.Unreadable bad) {
        failures.add(new AccountImporter.Failure(line, bad.address(), bad.error()));
      }
      csv.add(
          row instanceof AccountCsvParser.Row.Account account
              ? quoted(account.address()) + "," + quoted(account.password())
              : "");
    }
    return new Batch(firstLine, csv.toString(), failures);
  }

  /**
   * A warning that counts the accepted passwords that are shorter than recommended; empty if there
   * were none so far.
   */
  public Optional<String> shortPasswordWarning() {
    return shortPasswordCount == 0
        ? Optional.empty()
        : Optional.of(
            "passwords shorter than %d characters: %d, the first in line %d"
                .formatted(
                    RECOMMENDED_PASSWORD_LENGTH, shortPasswordCount, firstShortPasswordLine));
  }

  private AccountCsvParser.Row checkPasswordLength(AccountCsvParser.Row row, long line) {
    if (!(row instanceof AccountCsvParser.Row.Account account)) {
      return row;
    }
    int length = plainLength(account.password()).orElse(Integer.MAX_VALUE);
    if (length < minPasswordLength) {
      return new AccountCsvParser.Row.Unreadable(
          account.address(), "the password is shorter than " + minPasswordLength + " characters");
    }
    if (length < RECOMMENDED_PASSWORD_LENGTH && shortPasswordCount++ == 0) {
      firstShortPasswordLine = line;
    }
    return row;
  }

  /**
   * The length of a plaintext password; empty for a hash, and for a field that the import will
   * reject for another reason.
   */
  private static Optional<Integer> plainLength(String field) {
    try {
      return ImportedPassword.of(field) instanceof ImportedPassword.Plain plain
          ? Optional.of(plain.text().codePointCount(0, plain.text().length()))
          : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static String quoted(String field) {
    return '"' + field.replace("\"", "\"\"") + '"';
  }
}
