package dev.staffetta.inbound.spamtraining;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.spam.learning.LearningScope;
import dev.staffetta.spam.learning.SpamSample;
import dev.staffetta.store.keys.DueIndex;
import dev.staffetta.store.keys.KeyBuilder;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyRange;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;

/**
 * Names a pool of spam samples, and gives its keys. After {@code name 0}, a key has one of these
 * forms:
 *
 * <ul>
 *   <li>{@code E}: the pool exists
 *   <li>{@code V}: a random number (8) that changes with the model
 *   <li>{@code M}: the model
 *   <li>{@code S, domain hash (8), account hash (8), content id (16)}: a sample
 *   <li>{@code R, content id (16)}: a {@link PendingReport}
 *   <li>{@code Q}: the time at which the account's folders are to be sampled
 *   <li>{@code X, hash (8)}: the time before which that domain's or account's samples are to be
 *       deleted
 * </ul>
 *
 * @param name an account's key, a domain, or {@code *} for the cluster
 */
record PoolId(LearningScope scope, String name) {
  static final PoolId CLUSTER = new PoolId(LearningScope.CLUSTER, "*");

  private static final int SAMPLE_SUFFIX_BYTES = 2 * Long.BYTES + KeyBuilder.CONTENT_ID_BYTES;

  static PoolId of(AccountId account) {
    return new PoolId(LearningScope.ACCOUNT, account.key());
  }

  static PoolId ofDomain(String domain) {
    return new PoolId(LearningScope.DOMAIN, domain);
  }

  /** The pool that an entry of the due index names. */
  static PoolId ofDueKey(byte[] key) {
    List<String> texts = DueIndex.SPAM_TRAINING.texts(key);
    return new PoolId(LearningScope.valueOf(texts.get(1)), texts.get(0));
  }

  /** What stands for a domain, an account's key or a tenant in keys and samples. */
  static long hash(String name) {
    // Odd, so that it is never the operator's.
    return Hashing.sha256().hashString(name, UTF_8).asLong() | 1;
  }

  /** The hashes of the domain and the account in a sample's key. */
  static List<Long> contributorsOf(byte[] sampleKey) {
    ByteBuffer suffix =
        ByteBuffer.wrap(sampleKey, sampleKey.length - SAMPLE_SUFFIX_BYTES, SAMPLE_SUFFIX_BYTES);
    return List.of(suffix.getLong(), suffix.getLong());
  }

  /** The message in a report's key. */
  static ContentId contentOf(byte[] reportKey) {
    ByteBuffer suffix =
        ByteBuffer.wrap(
            reportKey, reportKey.length - KeyBuilder.CONTENT_ID_BYTES, KeyBuilder.CONTENT_ID_BYTES);
    return new ContentId(suffix.getLong(), suffix.getLong());
  }

  KeyRange all() {
    return key().range();
  }

  byte[] existence() {
    return key().tag('E').build();
  }

  byte[] version() {
    return key().tag('V').build();
  }

  byte[] model() {
    return key().tag('M').build();
  }

  KeyRange samples() {
    return key().tag('S').range();
  }

  /** The key of a message's sample. An account's own pool does not depend on its domain. */
  byte[] sample(AccountId account, ContentId content) {
    long domain = scope == LearningScope.ACCOUNT ? 0 : hash(account.domain());
    return key().tag('S').int64(domain).int64(hash(account.key())).id(content).build();
  }

  byte[] operatorSample(ContentId id) {
    return key().tag('S').int64(SpamSample.OPERATOR).int64(SpamSample.OPERATOR).id(id).build();
  }

  KeyRange reports() {
    return key().tag('R').range();
  }

  byte[] report(ContentId content) {
    return key().tag('R').id(content).build();
  }

  byte[] samplingRequest() {
    return key().tag('Q').build();
  }

  KeyRange withdrawals() {
    return key().tag('X').range();
  }

  byte[] withdrawal(long hash) {
    return key().tag('X').int64(hash).build();
  }

  /** The pool's entry in the due index. */
  byte[] due(Instant time) {
    return DueIndex.SPAM_TRAINING.key(time).text(name).text(scope.name()).build();
  }

  private KeyBuilder key() {
    return KeyFamily.SPAM_POOL.key().text(name);
  }
}
