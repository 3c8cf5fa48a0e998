package dev.staffetta.dkim;

import java.security.PublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.pekko.util.ByteString;

/**
 * Verifies the signatures of one message while it is received (RFC 6376 6.1): keys are looked up
 * when the header ends, and the body is hashed as it streams. Used by one thread at a time.
 *
 * <p>The cost of a message is bounded: only the topmost {@value #MAX_SIGNATURES} signatures count,
 * and none counts in a header of more than {@value #MAX_FIELDS} fields or {@value
 * #MAX_HEADER_IN_BYTES} bytes.
 */
public final class DkimMessageVerifier {
  private static final int MAX_SIGNATURES = 5;
  private static final int MAX_FIELDS = 500;
  private static final int MAX_HEADER_IN_BYTES = 128 * 1024;

  private final DkimKeyResolver records;
  private final DkimPublicKeyCache keys;
  private final Instant now;
  private final HeaderBodySplitter reader =
      new HeaderBodySplitter(MAX_HEADER_IN_BYTES, MAX_FIELDS, this::begin);

  private final Map<Canonicalization, BodyHasher> bodies = new EnumMap<>(Canonicalization.class);

  /** In the order of their fields. */
  private final List<PendingSignature> candidates = new ArrayList<>();

  /** A signature on its way to a result: with the digests of the body it can be told. */
  private interface PendingSignature {
    CompletionStage<DkimResult> result(
        Map<Canonicalization, ByteString> digests,
        UnaryOperator<CompletionStage<Optional<List<String>>>> deadline);
  }

  DkimMessageVerifier(DkimKeyResolver records, DkimPublicKeyCache keys, Instant now) {
    this.records = records;
    this.keys = keys;
    this.now = now;
  }

  /** The next octets of the message. */
  public void offer(ByteString chunk) {
    reader.offer(chunk);
  }

  /** The message has ended: what came of each signature, topmost first; none: it has none. */
  public CompletionStage<List<DkimResult>> finish() {
    return finish(UnaryOperator.identity());
  }

  /**
   * The same with a deadline for each key, so that one slow domain costs no other signature.
   *
   * @param deadline turns a lookup that takes too long into an empty answer
   */
  public CompletionStage<List<DkimResult>> finish(
      UnaryOperator<CompletionStage<Optional<List<String>>>> deadline) {
    reader.finish();
    Map<Canonicalization, ByteString> digests = new EnumMap<>(Canonicalization.class);
    bodies.forEach((form, body) -> digests.put(form, ByteString.fromArray(body.finish())));
    CompletionStage<List<DkimResult>> all = CompletableFuture.completedStage(List.of());
    for (PendingSignature candidate : candidates) {
      all = all.thenCombine(candidate.result(digests, deadline), DkimMessageVerifier::append);
    }
    return all;
  }

  private static List<DkimResult> append(List<DkimResult> results, DkimResult next) {
    List<DkimResult> longer = new ArrayList<>(results);
    longer.add(next);
    return List.copyOf(longer);
  }

  /** The header is over: what is signed in it is kept, and which digests of the body it takes. */
  private List<BodyHasher> begin(Optional<List<DkimHeaderField>> header) {
    if (header.isEmpty()) {
      candidates.add(
          judged(
              new DkimVerificationException(
                  DkimVerdict.NEUTRAL, "the header is too long to be verified"),
              Optional.empty()));
      return List.of();
    }
    DkimSignedHeader fields = new DkimSignedHeader(header.get());
    header.get().stream()
        .filter(field -> field.name().equals("dkim-signature"))
        .limit(MAX_SIGNATURES)
        .map(field -> begin(field, fields))
        .forEach(candidates::add);
    return List.copyOf(bodies.values());
  }

  private PendingSignature begin(DkimHeaderField field, DkimSignedHeader header) {
    try {
      DkimSignatureField signature = DkimSignatureField.read(field, now);
      int authors = header.count("from");
      if (authors != 1) {
        // RFC 6376 8.15: a reader may be shown another than the one that is signed.
        throw new DkimVerificationException(
            DkimVerdict.PERMERROR, "the message has " + authors + " From fields, not one");
      }
      Canonicalization form = signature.headerForm();
      byte[] signed =
          header.octets(
              signature.names(), signature.withoutSignatureValue(), field, form::canonicalize);
      bodies.computeIfAbsent(signature.bodyForm(), Canonicalization::newBodyHasher);
      CompletionStage<Optional<List<String>>> texts = records.lookUpTxt(signature.keyName());
      return (digests, deadline) ->
          deadline
              .apply(texts)
              .thenApply(
                  published ->
                      verify(signature, signed, published, digests.get(signature.bodyForm())));
    } catch (DkimVerificationException fault) {
      return judged(fault, DkimSignatureField.signer(field));
    }
  }

  private static PendingSignature judged(
      DkimVerificationException fault, Optional<DkimResult.Signer> signer) {
    return (digests, deadline) -> CompletableFuture.completedStage(result(fault, signer));
  }

  private static DkimResult result(
      DkimVerificationException fault, Optional<DkimResult.Signer> signer) {
    return new DkimResult(fault.verdict(), fault.getMessage(), signer);
  }

  private DkimResult verify(
      DkimSignatureField signature,
      byte[] signed,
      Optional<List<String>> texts,
      ByteString digest) {
    Optional<DkimResult.Signer> signer = Optional.of(signature.signer());
    try {
      PublicKey key = keys.key(signature, texts);
      if (!signature.bodyHash().equals(digest)) {
        throw new DkimVerificationException(
            DkimVerdict.FAIL, "body hash did not verify: the body was changed");
      }
      if (!signature.algorithm().verify(key, signed, signature.signature().toArrayUnsafe())) {
        throw new DkimVerificationException(
            DkimVerdict.FAIL,
            "signature did not verify: the header was changed, or the key does not" + " match");
      }
      return new DkimResult(DkimVerdict.PASS, "signature verified", signer);
    } catch (DkimVerificationException fault) {
      return result(fault, signer);
    }
  }
}
