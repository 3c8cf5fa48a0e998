package dev.staffetta.fuzz;

import dev.staffetta.admin.AccountTable;
import dev.staffetta.admin.ImportedFields;
import org.apache.pekko.util.ByteString;

/** A file of accounts to import. */
final class CsvTarget implements FuzzTarget {
  @Override
  public void run(ByteString input) {
    AccountTable table = new AccountTable(true);
    long number = 1;
    for (String line : input.utf8String().lines().limit(1000).toList()) {
      if (table.read(line, number++) instanceof AccountTable.Row.Account account) {
        ImportedFields.validate(account);
      }
    }
  }
}
