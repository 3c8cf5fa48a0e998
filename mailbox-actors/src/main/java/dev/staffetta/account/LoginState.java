package dev.staffetta.account;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.account.password.RandomSecret;
import dev.staffetta.model.MailProtocol;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.AppPasswords.AppPassword;
import dev.staffetta.ports.Directory.LastLogin;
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
 * @param appPasswords oldest first
 * @param pages the browser sessions, oldest first
 * @param secondFactor the TOTP enrollment; empty if browser logins need only the password
 * @param last the last login; empty if unknown
 * @param elsewhere the cached LDAP password; empty unless this is an LDAP account
 * @param passwordChanges how often the password was changed; rehashing the same password does not
 *     count
 * @param securityEpoch ends all {@link dev.staffetta.model.Authority} of a lower epoch. It is about
 *     the time, in milliseconds since 1970, at which the account was last secured or took over the
 *     address of another; a removal adds one. It never falls, also when the key is used again
 */
@JsonTypeName("Logins")
public record LoginState(
    List<StoredAppPassword> appPasswords,
    List<StoredBrowserSession> pages,
    Optional<TotpEnrollment> secondFactor,
    Optional<LastLogin> last,
    Optional<LdapPassword> elsewhere,
    long passwordChanges,
    long securityEpoch) {
  static final LoginState NONE =
      new LoginState(
          List.of(), List.of(), Optional.empty(), Optional.empty(), Optional.empty(), 0, 0);

  private static final int MAX_APP_PASSWORDS = 50;
  private static final int MAX_BROWSER_SESSIONS = 50;
  private static final int MAX_NAME_LENGTH = 100;

  /**
   * An app password.
   *
   * @param shown the metadata shown to the user
   * @param digest the password's digest, see {@link RandomSecret}
   */
  @JsonTypeName("Logins.KeptAppPassword")
  public record StoredAppPassword(AppPassword shown, String digest) {
    private boolean isNamed(String name) {
      return shown.name().equals(name);
    }
  }

  /**
   * A logged-in browser session.
   *
   * @param token the digest of the session token
   * @param until when the session expires
   */
  @JsonTypeName("Logins.Page")
  public record StoredBrowserSession(String token, Instant until) {}

  /**
   * A password that the LDAP directory has accepted.
   *
   * @param passwordHash in a format that {@link dev.staffetta.account.password.PasswordHash} parses
   * @param taken when the acceptance was recorded
   */
  @JsonTypeName("Logins.Elsewhere")
  public record LdapPassword(String passwordHash, Instant taken) {
    /** Marks an account as an LDAP account that has no cached password. */
    public static final LdapPassword NO_PASSWORD = new LdapPassword("", Instant.EPOCH);

    public LdapPassword {
      taken = truncateToSeconds(taken);
    }
  }

  public LoginState {
    appPasswords = List.copyOf(appPasswords);
    pages = List.copyOf(pages);
  }

  /** Finds the app password that matches the entered text. */
  public Optional<AppPassword> appPassword(String password) {
    if (appPasswords.isEmpty()) {
      return Optional.empty();
    }
    String digest = RandomSecret.digestOfLetters(password);
    return appPasswords.stream()
        .filter(stored -> stored.digest().equals(digest))
        .map(StoredAppPassword::shown)
        .findFirst();
  }

  /** Adds an app password; does nothing if the same one exists already. */
  LoginState plusAppPassword(String name, Set<MailProtocol> protocols, String digest, Instant now) {
    Optional<StoredAppPassword> existing =
        appPasswords.stream().filter(stored -> stored.isNamed(name)).findFirst();
    if (existing.filter(stored -> stored.digest().equals(digest)).isPresent()) {
      return this;
    }
    if (existing.isPresent()) {
      throw new Refusal(
          Refusal.Code.ALREADYEXISTS, "there is an app password '" + name + "' already");
    }
    if (appPasswords.size() >= MAX_APP_PASSWORDS) {
      throw new Refusal(
          Refusal.Code.LIMIT, "an account has at most " + MAX_APP_PASSWORDS + " app passwords");
    }
    AppPassword shown = new AppPassword(name, protocols, truncateToSeconds(now), Optional.empty());
    return withAppPasswords(plus(appPasswords, new StoredAppPassword(shown, digest)));
  }

  /**
   * Returns the stripped name of an app password; throws a {@code Refusal} unless it is one short
   * line of visible text.
   */
  public static String validName(String name) {
    String stripped = name.strip();
    if (stripped.isEmpty()
        || stripped.length() > MAX_NAME_LENGTH
        || stripped.codePoints().anyMatch(LoginState::isInvisible)) {
      throw new Refusal(
          Refusal.Code.CANNOT,
          "the name of an app password has 1 to " + MAX_NAME_LENGTH + " characters, on one line");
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

  LoginState withoutAppPassword(String name) {
    return withAppPasswords(without(appPasswords, stored -> stored.isNamed(name)));
  }

  LoginState withoutAppPasswords() {
    return withAppPasswords(List.of());
  }

  /**
   * Records a login. Only the first of each day is kept, for the account and for each app password.
   *
   * @param appPassword the name of the app password used; empty for the account password
   */
  public LoginState afterLogin(MailProtocol protocol, Optional<String> appPassword, Instant now) {
    LocalDate today = LocalDate.ofInstant(now, ZoneOffset.UTC);
    LoginState used = appPassword.map(name -> usedAppPassword(name, today)).orElse(this);
    return last.filter(login -> login.day().equals(today)).isPresent()
        ? used
        : new LoginState(
            used.appPasswords,
            pages,
            secondFactor,
            Optional.of(new LastLogin(today, protocol)),
            elsewhere,
            passwordChanges,
            securityEpoch);
  }

  private LoginState usedAppPassword(String name, LocalDate today) {
    return withAppPasswords(
        appPasswords.stream()
            .map(
                stored ->
                    stored.isNamed(name)
                        ? new StoredAppPassword(
                            new AppPassword(
                                name,
                                stored.shown().opens(),
                                stored.shown().made(),
                                Optional.of(today)),
                            stored.digest())
                        : stored)
            .toList());
  }

  /** Whether an unexpired browser session has this token digest. */
  boolean hasBrowserSession(String token, Instant now) {
    return browserSession(token, now).isPresent();
  }

  /** Finds the unexpired browser session with this token digest. */
  public Optional<StoredBrowserSession> browserSession(String token, Instant now) {
    return pages.stream()
        .filter(session -> session.token().equals(token) && session.until().isAfter(now))
        .findFirst();
  }

  /**
   * Adds a browser session. Drops expired sessions, and the oldest one if the limit is exceeded.
   */
  LoginState plusBrowserSession(StoredBrowserSession session, Instant now) {
    List<StoredBrowserSession> all =
        plus(without(pages, old -> !old.until().isAfter(now)), session);
    return withBrowserSessions(
        all.subList(Math.max(0, all.size() - MAX_BROWSER_SESSIONS), all.size()));
  }

  LoginState withoutBrowserSession(String token) {
    return withBrowserSessions(without(pages, session -> session.token().equals(token)));
  }

  LoginState withoutBrowserSessions() {
    return withBrowserSessions(List.of());
  }

  /** Whether two-factor authentication is enabled. */
  public boolean requiresSecondFactor() {
    return secondFactor.filter(TotpEnrollment::isOn).isPresent();
  }

  LoginState with(Optional<TotpEnrollment> factor) {
    return new LoginState(
        appPasswords, pages, factor, last, elsewhere, passwordChanges, securityEpoch);
  }

  /**
   * The state after an operator has set a password. An LDAP account stays one while it has app
   * passwords, which must stop working when the user leaves the directory.
   */
  LoginState afterLocalPassword() {
    return new LoginState(
            appPasswords,
            List.of(),
            secondFactor,
            last,
            elsewhere,
            passwordChanges + 1,
            securityEpoch)
        .withLdapPassword(
            elsewhere.filter(any -> !appPasswords.isEmpty()).map(any -> LdapPassword.NO_PASSWORD));
  }

  /** Raises the security epoch to this time, and by one at least. */
  LoginState inNextEpoch(Instant now) {
    return withSecurityEpoch(Math.max(securityEpoch + 1, now.toEpochMilli()));
  }

  LoginState withSecurityEpoch(long epoch) {
    return new LoginState(
        appPasswords, pages, secondFactor, last, elsewhere, passwordChanges, epoch);
  }

  /** Replaces the cached LDAP password. */
  LoginState withLdapPassword(Optional<LdapPassword> ldapPassword) {
    return new LoginState(
        appPasswords, pages, secondFactor, last, ldapPassword, passwordChanges, securityEpoch);
  }

  private LoginState withAppPasswords(List<StoredAppPassword> changed) {
    return new LoginState(
        changed, pages, secondFactor, last, elsewhere, passwordChanges, securityEpoch);
  }

  private LoginState withBrowserSessions(List<StoredBrowserSession> changed) {
    return new LoginState(
        appPasswords, changed, secondFactor, last, elsewhere, passwordChanges, securityEpoch);
  }

  private static Instant truncateToSeconds(Instant time) {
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
