package dev.staffetta.load;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;

/** The parameters of an Argon2id password hash. */
public record Argon2Cost(int memoryKib, int passes) {

  /** Staffetta's default. */
  public static final Argon2Cost DEFAULT = new Argon2Cost(19_456, 2);

  public static final Argon2Cost NEGLIGIBLE = new Argon2Cost(8, 1);

  /** The setting with which Staffetta keeps a hash of this cost, instead of upgrading it. */
  public String setting() {
    return "staffetta.accounts.passwords { memory = %d KiB, passes = %d }"
        .formatted(memoryKib, passes);
  }

  /** The hash in the PHC string format, which both Staffetta and Dovecot read. */
  public String hash(String password) {
    byte[] salt = "salt of the load".getBytes(StandardCharsets.US_ASCII);
    Argon2BytesGenerator argon2 = new Argon2BytesGenerator();
    argon2.init(
        new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
            .withMemoryAsKB(memoryKib)
            .withIterations(passes)
            .withSalt(salt)
            .build());
    byte[] hash = new byte[32];
    argon2.generateBytes(password.getBytes(StandardCharsets.UTF_8), hash);
    Base64.Encoder base64 = Base64.getEncoder().withoutPadding();
    return "$argon2id$v=19$m=%d,t=%d,p=1$%s$%s"
        .formatted(memoryKib, passes, base64.encodeToString(salt), base64.encodeToString(hash));
  }
}
