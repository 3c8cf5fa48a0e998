package dev.staffetta.dkim;

import dev.staffetta.config.DomainName;
import dev.staffetta.dkim.DkimResult.Signer;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;

/**
 * A parsed DKIM-Signature field that can still pass verification (RFC 6376 3.5).
 *
 * @param field as it stands in the header
 * @param names of the fields that are signed, lower-case
 * @param isOfSubdomain whether {@code i=} names a domain below the signer's
 */
record DkimSignatureField(
    DkimHeaderField field,
    Signer signer,
    DkimAlgorithm algorithm,
    Canonicalization headerForm,
    Canonicalization bodyForm,
    List<String> names,
    ByteString bodyHash,
    ByteString signature,
    boolean isOfSubdomain) {
  /** Several times as long as any that was seen; what it costs to verify one hangs on it. */
  static final int MAX_OCTETS = 8 * 1024;

  private static final int MAX_NAME = 253;

  private static final Pattern NAME =
      Pattern.compile("[a-z0-9_-]{1,63}+(?:\\.[a-z0-9_-]{1,63}+)*+");

  private static final Pattern ALGORITHM = Pattern.compile("[a-z0-9-]{1,40}+");
  private static final Pattern START = Pattern.compile("[A-Za-z0-9+/=]{8}+");
  private static final Pattern SECONDS = Pattern.compile("[0-9]{1,12}+");

  /** Whose signature it is, as far as it can be read. */
  static Optional<Signer> signer(DkimHeaderField field) {
    return tags(field).flatMap(DkimSignatureField::signer);
  }

  private static Optional<DkimTagList> tags(DkimHeaderField field) {
    return field.octets().length() > MAX_OCTETS
        ? Optional.empty()
        : DkimTagList.parse(field.value());
  }

  private static Optional<Signer> signer(DkimTagList tags) {
    String domain = DomainName.normalize(tags.utf8("d"));
    String selector = DomainName.normalize(tags.utf8("s"));
    String algorithm = tags.get("a", "").toLowerCase(Locale.ROOT);
    String signature = tags.compact("b");
    String start = signature.substring(0, Math.min(8, signature.length()));
    boolean isRead =
        NAME.matcher(domain).matches()
            && NAME.matcher(selector).matches()
            && keyName(selector, domain).length() <= MAX_NAME
            && ALGORITHM.matcher(algorithm).matches()
            && START.matcher(start).matches();
    return isRead ? Optional.of(new Signer(domain, selector, algorithm, start)) : Optional.empty();
  }

  /** Where the key stands (RFC 6376 3.6.2.1). */
  String keyName() {
    return keyName(signer.selector(), signer.domain());
  }

  private static String keyName(String selector, String domain) {
    return selector + "._domainkey." + domain;
  }

  /** Reads a field; a fault says why it cannot make a pass, whatever its key is. */
  static DkimSignatureField read(DkimHeaderField field, Instant now)
      throws DkimVerificationException {
    DkimTagList tags =
        tags(field)
            .orElseThrow(() -> neutral("the signature is not a valid tag list, or is too long"));
    Signer signer =
        signer(tags)
            .orElseThrow(
                () -> neutral("the signature's a=, b=, d= or s= tag is missing or malformed"));
    if (!tags.get("v", "").equals("1")) {
      throw neutral("the signature's version (v=) is not 1");
    }
    DkimAlgorithm algorithm = algorithm(signer.algorithm());
    if (tags.get("l").isPresent()) {
      // RFC 6376 8.2: anybody could write on below what is signed.
      throw new DkimVerificationException(
          DkimVerdict.POLICY, "only part of the body is signed (l=)");
    }
    List<String> names =
        Arrays.stream(tags.get("h", "").split(":", -1))
            .map(name -> name.strip().toLowerCase(Locale.ROOT))
            .toList();
    if (!names.contains("from")) {
      throw new DkimVerificationException(DkimVerdict.PERMERROR, "the From field is not signed");
    }
    if (Arrays.stream(tags.get("q", "dns/txt").split(":", -1))
        .noneMatch(method -> method.strip().equals("dns/txt"))) {
      throw neutral("unsupported key query method (q=)");
    }
    checkTime(tags, now);
    String[] forms = tags.get("c", "simple").split("/", 2);
    return new DkimSignatureField(
        field,
        signer,
        algorithm,
        Canonicalization.of(forms[0].strip()),
        Canonicalization.of(forms.length > 1 ? forms[1].strip() : "simple"),
        names,
        octets(tags, "bh"),
        octets(tags, "b"),
        isOfSubdomain(tags, signer.domain()));
  }

  private static DkimAlgorithm algorithm(String tag) throws DkimVerificationException {
    if (tag.equals("rsa-sha1")) {
      // RFC 8301 3.1.
      throw new DkimVerificationException(
          DkimVerdict.PERMERROR, "rsa-sha1 is insecure and no longer accepted");
    }
    return Arrays.stream(DkimAlgorithm.values())
        .filter(algorithm -> algorithm.tag().equals(tag))
        .findFirst()
        .orElseThrow(() -> neutral("the signature's algorithm (a=) is unknown"));
  }

  private static void checkTime(DkimTagList tags, Instant now) throws DkimVerificationException {
    Optional<String> expiry = tags.get("x");
    if (expiry.isEmpty()) {
      return;
    }
    String signed = tags.get("t", "0");
    if (!SECONDS.matcher(expiry.get()).matches() || !SECONDS.matcher(signed).matches()) {
      throw neutral("invalid signature timestamps (t=, x=)");
    }
    long end = Long.parseLong(expiry.get());
    if (end < Long.parseLong(signed) || end < now.getEpochSecond()) {
      throw new DkimVerificationException(DkimVerdict.FAIL, "the signature has expired (x=)");
    }
  }

  private static ByteString octets(DkimTagList tags, String name) throws DkimVerificationException {
    try {
      return ByteString.fromArray(Base64.getDecoder().decode(tags.compact(name)));
    } catch (IllegalArgumentException e) {
      throw neutral("the signature's " + name + "= is not valid Base64");
    }
  }

  private static boolean isOfSubdomain(DkimTagList tags, String domain)
      throws DkimVerificationException {
    String identity = tags.utf8("i");
    String of = DomainName.normalize(identity.substring(identity.lastIndexOf('@') + 1));
    if (identity.isEmpty() || of.equals(domain)) {
      return false;
    }
    if (!of.endsWith("." + domain)) {
      throw new DkimVerificationException(
          DkimVerdict.PERMERROR, "i= is not within the signing domain (d=)");
    }
    return true;
  }

  private static DkimVerificationException neutral(String reason) {
    return new DkimVerificationException(DkimVerdict.NEUTRAL, reason);
  }

  /** The field as it was signed: nothing behind {@code b=} (RFC 6376 3.7). */
  DkimHeaderField withoutSignatureValue() {
    String octets = field.octets();
    int start = octets.indexOf(':') + 1;
    while (start < octets.length()) {
      int semicolon = octets.indexOf(';', start);
      int end = semicolon < 0 ? octets.length() : semicolon;
      int value = octets.indexOf('=', start) + 1;
      if (value > 0 && value <= end && octets.substring(start, value - 1).strip().equals("b")) {
        return new DkimHeaderField(
            field.name(), octets.substring(0, value) + octets.substring(end));
      }
      start = end + 1;
    }
    return field;
  }
}
