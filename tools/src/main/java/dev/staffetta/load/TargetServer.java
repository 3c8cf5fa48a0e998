package dev.staffetta.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The server under load.
 *
 * @param smtp a port of each node
 * @param imap a port of each node
 * @param accounts addresses that exist there
 * @param loginByLocalPart log in as {@code user1}, not as {@code user1@example.com}
 */
record TargetServer(
    List<Integer> smtp,
    List<Integer> imap,
    List<String> accounts,
    String password,
    boolean loginByLocalPart) {
  TargetServer {
    smtp = List.copyOf(smtp);
    imap = List.copyOf(imap);
    accounts = List.copyOf(accounts);
  }

  /** The same server, restricted to these accounts. */
  TargetServer with(List<String> some) {
    return new TargetServer(smtp, imap, some, password, loginByLocalPart);
  }

  /** The SMTP port for a connection number. */
  int smtp(int connection) {
    return smtp.get(connection % smtp.size());
  }

  /** The IMAP port for a connection number. */
  int imap(int connection) {
    return imap.get(connection % imap.size());
  }

  String login(String account) {
    return loginByLocalPart ? account.substring(0, account.indexOf('@')) : account;
  }

  /**
   * Writes a file for {@code staffetta account import}. Passwords are already hashed, so that no
   * hashing runs in the background during a measurement.
   */
  Path accountsFile(Path directory) throws IOException {
    return accountsFile(directory, Argon2Cost.DEFAULT);
  }

  Path accountsFile(Path directory, Argon2Cost cost) throws IOException {
    String hash = cost.hash(password);
    return Files.write(
        directory.resolve("accounts.csv"),
        accounts.stream().map(account -> account + ",\"" + hash + '"').toList());
  }

  /** user1@example.com … userN@example.com. */
  static List<String> numbered(int count) {
    List<String> accounts = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      accounts.add("user" + i + "@example.com");
    }
    return accounts;
  }
}
