package dev.staffetta.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.crypto.tink.Aead;
import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.RegistryConfiguration;
import com.google.crypto.tink.TinkProtoKeysetFormat;
import com.google.crypto.tink.aead.AeadWrapper;
import com.google.crypto.tink.aead.AesGcmKeyManager;
import com.google.crypto.tink.aead.AesGcmParameters;
import com.google.crypto.tink.subtle.AesGcmJce;
import com.google.crypto.tink.subtle.Hkdf;
import dev.staffetta.backup.storage.BackupException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32C;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;

/**
 * The random AES-256-GCM key of a destination. It is kept there as a Tink keyset, encrypted with a
 * key derived from the operator's secret. Thread-safe.
 */
final class RepositoryKey {
  static final String FILE = "staffetta-backup.json";

  private static final int FORMAT = 1;
  private static final String ARGON2 = "argon2id";
  private static final String HKDF = "hkdf-sha256";
  private static final int KEY_BYTES = 32;
  private static final byte[] CONTEXT = "staffetta backup".getBytes(UTF_8);
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Aead aead;

  private RepositoryKey(KeysetHandle keyset) throws GeneralSecurityException {
    this.aead = keyset.getPrimitive(RegistryConfiguration.get(), Aead.class);
  }

  /** The content of {@link #FILE} for a new key. */
  static byte[] generate(BackupSecret secret) {
    byte[] salt = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(salt);
    String derivation = secret.isStrongKey() ? HKDF : ARGON2;
    try {
      registerAesGcm();
      KeysetHandle keyset =
          KeysetHandle.generateNew(
              AesGcmParameters.builder()
                  .setKeySizeBytes(KEY_BYTES)
                  .setIvSizeBytes(12)
                  .setTagSizeBytes(16)
                  .setVariant(AesGcmParameters.Variant.NO_PREFIX)
                  .build(),
              RegistryConfiguration.get());
      byte[] wrapped =
          TinkProtoKeysetFormat.serializeEncryptedKeyset(
              keyset, derive(derivation, secret, salt), CONTEXT, RegistryConfiguration.get());
      return JSON.createObjectNode()
          .put("format", FORMAT)
          .put("derivation", derivation)
          .put("salt", salt)
          .put("keyset", wrapped)
          .put("crc32c", checksum(salt, wrapped))
          .toPrettyString()
          .getBytes(UTF_8);
    } catch (GeneralSecurityException e) {
      throw new BackupException("cannot generate a key: " + e.getMessage(), e);
    }
  }

  /** Opens the content of {@link #FILE} in the named destination. */
  static RepositoryKey unlock(byte[] file, BackupSecret secret, String destination) {
    try {
      JsonNode fields = JSON.readTree(file);
      if (fields.path("format").asInt() > FORMAT) {
        throw new BackupException(
            destination + " has a newer backup format; use a newer release of Staffetta");
      }
      byte[] salt = Base64.getDecoder().decode(fields.path("salt").asText());
      byte[] wrapped = Base64.getDecoder().decode(fields.path("keyset").asText());
      String derivation = fields.path("derivation").asText();
      // The checksum distinguishes a damaged file from a wrong passphrase.
      if (fields.path("crc32c").asLong(-1) != checksum(salt, wrapped)
          || !Set.of(ARGON2, HKDF).contains(derivation)) {
        throw new DamagedBackupException(FILE, "fails its checksum");
      }
      registerAesGcm();
      return new RepositoryKey(
          TinkProtoKeysetFormat.parseEncryptedKeyset(
              wrapped, derive(derivation, secret, salt), CONTEXT, RegistryConfiguration.get()));
    } catch (IOException | IllegalArgumentException e) {
      throw new DamagedBackupException(FILE, "is truncated or not valid JSON");
    } catch (GeneralSecurityException e) {
      throw new BackupException(
          "wrong passphrase or key file for the backups in " + destination, e);
    }
  }

  byte[] encrypt(byte[] plaintext, byte[] label) {
    try {
      return aead.encrypt(plaintext, label);
    } catch (GeneralSecurityException e) {
      throw new BackupException("cannot encrypt: " + e.getMessage(), e);
    }
  }

  /** Empty if the ciphertext is corrupt, or was encrypted with another label. */
  Optional<byte[]> decrypt(byte[] ciphertext, byte[] label) {
    try {
      return Optional.of(aead.decrypt(ciphertext, label));
    } catch (GeneralSecurityException e) {
      return Optional.empty();
    }
  }

  private static Aead derive(String derivation, BackupSecret secret, byte[] salt)
      throws GeneralSecurityException {
    if (derivation.equals(HKDF)) {
      return new AesGcmJce(
          Hkdf.computeHkdf("HMACSHA256", secret.bytes(), salt, CONTEXT, KEY_BYTES));
    }
    Argon2BytesGenerator argon2 = new Argon2BytesGenerator();
    argon2.init(
        new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
            .withSalt(salt)
            .withMemoryAsKB(32 << 10)
            .withIterations(3)
            .withParallelism(1)
            .build());
    byte[] key = new byte[KEY_BYTES];
    argon2.generateBytes(secret.bytes(), key);
    return new AesGcmJce(key);
  }

  /** Registering all of Tink's ciphers would slow down the start of every command. */
  private static void registerAesGcm() throws GeneralSecurityException {
    AeadWrapper.register();
    AesGcmKeyManager.register(true);
  }

  private static long checksum(byte[] salt, byte[] wrapped) {
    CRC32C crc = new CRC32C();
    crc.update(salt);
    crc.update(wrapped);
    return crc.getValue();
  }
}
