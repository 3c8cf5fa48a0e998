package dev.staffetta.load;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;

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
  /** With {@link #PASSES}, the default password hashing parameters. */
  private static final int MEMORY_KIB = 19_456;

  private static final int PASSES = 2;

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
    String hash = argon2id();
    return Files.write(
        directory.resolve("accounts.csv"),
        accounts.stream().map(account -> account + ",\"" + hash + '"').toList());
  }

  private String argon2id() {
    byte[] salt = "salt of the load".getBytes(StandardCharsets.US_ASCII);
    Argon2BytesGenerator argon2 = new Argon2BytesGenerator();
    argon2.init(
        new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
            .withMemoryAsKB(MEMORY_KIB)
            .withIterations(PASSES)
            .withSalt(salt)
            .build());
    byte[] hash = new byte[32];
    argon2.generateBytes(password.getBytes(StandardCharsets.UTF_8), hash);
    Base64.Encoder base64 = Base64.getEncoder().withoutPadding();
    return "$argon2id$v=19$m=%d,t=%d,p=1$%s$%s"
        .formatted(MEMORY_KIB, PASSES, base64.encodeToString(salt), base64.encodeToString(hash));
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
