package dev.staffetta.account;

import dev.staffetta.ports.AppPasswords.AppPassword;
import dev.staffetta.ports.Directory.LastLogin;
import dev.staffetta.ports.MailProtocol;
import dev.staffetta.ports.Refusal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The credentials of an account other than its password, such as app passwords, browser sessions
 * and TOTP. Immutable. It is a few kilobytes at most, so it is persisted whole on every change.
 *
 * @param appPasswords the oldest first
 * @param pages where its owner is logged in by a browser; the oldest first
 * @param secondFactor empty: pages ask for the password only
 * @param last empty: none is known
 * @param elsewhere empty: the account is not one of an LDAP directory
 */
record Logins(
    List<KeptAppPassword> appPasswords,
    List<Page> pages,
    Optional<SecondFactor> secondFactor,
    Optional<LastLogin> last,
    Optional<Elsewhere> elsewhere) {
  static final Logins NONE =
      new Logins(List.of(), List.of(), Optional.empty(), Optional.empty(), Optional.empty());

  private static final int MOST_APP_PASSWORDS = 50;
  private static final int MOST_PAGES = 50;
  private static final int LONGEST_NAME = 100;

  /**
   * An app password.
   *
   * @param digest of {@link RandomSecret}
   */
  record KeptAppPassword(AppPassword shown, String digest) {
    private boolean isNamed(String name) {
      return shown.name().equals(name);
    }
  }

  /**
   * A browser that is logged in.
   *
   * @param token its digest
   */
  record Page(String token, Instant until) {}

  /**
   * A password that a directory elsewhere has taken.
   *
   * @param passwordHash as {@link PasswordHash} reads it
   * @param taken when it was written down that it did
   */
  record Elsewhere(String passwordHash, Instant taken) {
    /** Marks an account as the directory's, while no password of it is remembered. */
    static final Elsewhere NO_PASSWORD = new Elsewhere("", Instant.EPOCH);

    public Elsewhere {
      taken = seconds(taken);
    }
  }

  Logins {
    appPasswords = List.copyOf(appPasswords);
    pages = List.copyOf(pages);
  }

  /** The app password that this is. */
  Optional<AppPassword> appPassword(String tried) {
    if (appPasswords.isEmpty()) {
      return Optional.empty();
    }
    String digest = RandomSecret.digestOfLetters(tried);
    return appPasswords.stream()
        .filter(kept -> kept.digest().equals(digest))
        .map(KeptAppPassword::shown)
        .findFirst();
  }

  /** With one more, unless it is there already. */
  Logins plusAppPassword(String name, Set<MailProtocol> opens, String digest, Instant now) {
    Optional<KeptAppPassword> there =
        appPasswords.stream().filter(kept -> kept.isNamed(name)).findFirst();
    if (there.filter(kept -> kept.digest().equals(digest)).isPresent()) {
      return this;
    }
    if (there.isPresent()) {
      throw new Refusal(
          Refusal.Code.ALREADYEXISTS, "there is an app password '" + name + "' already");
    }
    if (appPasswords.size() >= MOST_APP_PASSWORDS) {
      throw new Refusal(
          Refusal.Code.LIMIT, "an account has at most " + MOST_APP_PASSWORDS + " app passwords");
    }
    AppPassword shown = new AppPassword(name, opens, seconds(now), Optional.empty());
    return withAppPasswords(plus(appPasswords, new KeptAppPassword(shown, digest)));
  }

  /** People's text, but one line that can be read. */
  static String validName(String name) {
    String stripped = name.strip();
    if (stripped.isEmpty()
        || stripped.length() > LONGEST_NAME
        || stripped.codePoints().anyMatch(Logins::isInvisible)) {
      throw new Refusal(
          Refusal.Code.CANNOT,
          "the name of an app password has 1 to " + LONGEST_NAME + " characters, on one line");
    }
    return stripped;
  }

  private static boolean isInvisible(int character) {
    return switch (Character.getType(character)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.UNASSIGNED,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          true;
      default -> false;
    };
  }

  Logins withoutAppPassword(String name) {
    return withAppPasswords(without(appPasswords, kept -> kept.isNamed(name)));
  }

  Logins withoutAppPasswords() {
    return withAppPasswords(List.of());
  }

  /**
   * After a login. Of each day the first is remembered, and the first by each app password.
   *
   * @param appPassword its name; empty: it was the account's own password
   */
  Logins after(MailProtocol protocol, Optional<String> appPassword, Instant now) {
    LocalDate today = LocalDate.ofInstant(now, ZoneOffset.UTC);
    Logins used = appPassword.map(name -> usedAppPassword(name, today)).orElse(this);
    return last.filter(login -> login.day().equals(today)).isPresent()
        ? used
        : new Logins(
            used.appPasswords,
            pages,
            secondFactor,
            Optional.of(new LastLogin(today, protocol)),
            elsewhere);
  }

  private Logins usedAppPassword(String name, LocalDate today) {
    return withAppPasswords(
        appPasswords.stream()
            .map(
                kept ->
                    kept.isNamed(name)
                        ? new KeptAppPassword(
                            new AppPassword(
                                name,
                                kept.shown().opens(),
                                kept.shown().made(),
                                Optional.of(today)),
                            kept.digest())
                        : kept)
            .toList());
  }

  /** Whether a browser is logged in by the token of this digest. */
  boolean hasPage(String token, Instant now) {
    return page(token, now).isPresent();
  }

  /** The browser that is logged in by the token of this digest. */
  Optional<Page> page(String token, Instant now) {
    return pages.stream()
        .filter(page -> page.token().equals(token) && page.until().isAfter(now))
        .findFirst();
  }

  /** With one more; the oldest makes room for it, and those that count no more go. */
  Logins plusPage(Page page, Instant now) {
    List<Page> all = plus(without(pages, old -> !old.until().isAfter(now)), page);
    return withPages(all.subList(Math.max(0, all.size() - MOST_PAGES), all.size()));
  }

  Logins withoutPage(String token) {
    return withPages(without(pages, page -> page.token().equals(token)));
  }

  Logins withoutPages() {
    return withPages(List.of());
  }

  /** Whether the password alone does not open the account. */
  boolean wantsCode() {
    return secondFactor.filter(SecondFactor::isOn).isPresent();
  }

  Logins with(Optional<SecondFactor> factor) {
    return new Logins(appPasswords, pages, factor, last, elsewhere);
  }

  /**
   * After the operator has set a password. An LDAP account stays one while it has app passwords,
   * which must stop working when the user leaves the directory.
   */
  Logins afterLocalPassword() {
    return withoutPages()
        .withElsewhere(
            elsewhere.filter(any -> !appPasswords.isEmpty()).map(any -> Elsewhere.NO_PASSWORD));
  }

  /** With another state of the LDAP directory's password. */
  Logins withElsewhere(Optional<Elsewhere> taken) {
    return new Logins(appPasswords, pages, secondFactor, last, taken);
  }

  private Logins withAppPasswords(List<KeptAppPassword> changed) {
    return new Logins(changed, pages, secondFactor, last, elsewhere);
  }

  private Logins withPages(List<Page> changed) {
    return new Logins(appPasswords, changed, secondFactor, last, elsewhere);
  }

  private static Instant seconds(Instant time) {
    return Instant.ofEpochSecond(time.getEpochSecond());
  }

  private static <T> List<T> plus(List<T> list, T more) {
    return Stream.concat(list.stream(), Stream.of(more)).toList();
  }

  private static <T> List<T> without(List<T> list, Predicate<T> unwanted) {
    List<T> result = new ArrayList<>(list);
    result.removeIf(unwanted);
    return result;
  }
}
