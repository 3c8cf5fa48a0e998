package dev.staffetta.model;

import dev.staffetta.config.DomainName;
import dev.staffetta.config.Unicode;
import java.text.Normalizer;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An account: its permanent key, and its address when it was looked up. Ids with the same key are
 * equal, whatever their addresses.
 *
 * <p>All spellings of an address are the same, whether its letters are composed or decomposed and
 * whether or not its domain is in ASCII. RFC 5321 2.4 makes local parts case-sensitive, but no host
 * in common use distinguishes them by case, and neither does this one.
 *
 * @param address lower-case, for people and for mail; a rename changes it
 * @param key names everything that is stored of the account, and decides its partition. It is the
 *     account's first address, with a tag if another account had that key: {@code
 *     alice:3f9a1c2b5d7e8f60@example.com}. Empty, as from an earlier release: the address
 */
public record AccountId(String address, String key) {

  /** A letter that is followed by its marks. */
  private static final Pattern DECOMPOSED = Pattern.compile("\\P{M}\\p{M}+");

  /** No account's address has a colon, so a key with a tag is never one. */
  private static final Pattern KEY_TAG = Pattern.compile(":[0-9a-f]{16}(?=@)");

  public AccountId {
    if (address.indexOf('@') < 1 || address.endsWith("@")) {
      throw new IllegalArgumentException(
          "an account name must be local-part@domain, not '" + address + "'");
    }
    int at = address.lastIndexOf('@');
    address =
        fold(address.substring(0, at)) + "@" + DomainName.normalize(address.substring(at + 1));
    key = key.isEmpty() || key.equals(address) ? address : key;
  }

  /**
   * The account whose key is this address. To find the account that has an address now, use {@link
   * dev.staffetta.ports.Directory#findAccount}.
   */
  public AccountId(String address) {
    this(address, "");
  }

  /**
   * The account of a stored key, with its first address. {@link
   * dev.staffetta.ports.Directory#withCurrentAddress} gives the address that it has now.
   */
  public static AccountId ofKey(String key) {
    return key.indexOf(':') < 0
        ? new AccountId(key)
        : new AccountId(KEY_TAG.matcher(key).replaceFirst(""), key);
  }

  /** Another account with this address, under a key that no account has had. */
  public AccountId withFreshKey() {
    String tag = HexFormat.of().toHexDigits(ContentId.random().low());
    return new AccountId(address, localPart() + ":" + tag + "@" + domain());
  }

  /** The same account under another address. */
  public AccountId withAddress(String newAddress) {
    return new AccountId(newAddress, key);
  }

  /**
   * A local part as accounts and aliases have it: lower-case, and each letter one with its marks
   * (RFC 6532 3.1 wants NFC). Letters without marks stay what they are, so that what was stored is
   * found.
   */
  public static String fold(String localPart) {
    String lower = Unicode.toLowerCase(localPart);
    return DECOMPOSED
        .matcher(lower)
        .replaceAll(
            letter ->
                Matcher.quoteReplacement(Unicode.normalize(letter.group(), Normalizer.Form.NFC)));
  }

  /** The part after the last {@code @}. */
  public String domain() {
    return address.substring(address.lastIndexOf('@') + 1);
  }

  /** The part before the last {@code @}. */
  public String localPart() {
    return address.substring(0, address.lastIndexOf('@'));
  }

  /** The address, for an envelope or a header field. */
  public MailAddress mailAddress() {
    return new MailAddress(localPart(), domain());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof AccountId that && key.equals(that.key);
  }

  @Override
  public int hashCode() {
    return key.hashCode();
  }

  /** The address: for messages and logs, never for storage. */
  @Override
  public String toString() {
    return address;
  }
}
