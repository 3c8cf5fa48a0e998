package dev.staffetta.admin.account;

import com.google.common.base.CharMatcher;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What the columns of a list of accounts mean, from its header row. Not thread-safe. */
public final class AccountCsvColumns {
  /** Later columns count as unknown, since each name is tried against a dozen patterns. */
  private static final int MAX_RECOGNIZED_COLUMNS = 1000;

  /** Words that may stand beside "password" in the name of a column that holds one. */
  private static final String PASSWORD_QUALIFIERS =
      "(initiale?|new|old|current|temp(orary)?|e?mail(box)?|imap|pop|user|account|login|app|source|"
          + "plain|clear|text|hash(ed)?|(en)?crypt(ed)?|neues|altes|benutzer|nouveau|ancien|nuova|"
          + "vecchia|iniziale|utente|nueva|nova|inicial|de|del|correo|usuario|acceso|nieuw|初期|初始){0,4}";

  /**
   * Must match the whole name without its remark, spaces and punctuation. Exports have columns such
   * as "Strong password required" in every language, whose "True" must never become a password.
   */
  private static final Pattern PASSWORD_HEADER =
      Pattern.compile(
          PASSWORD_QUALIFIERS
              + "(pass(word|wort|wd|ord|phrase)?|pwd|kennwort|motdepasse|contrase[ñn]a|clave|senha|"
              + "palavrapasse|wachtwoord|lösenord|adgangskode|salasana|hasło|heslo|jelszó|parol[aăe]?|"
              + "пароль|парола|şifre|lozinka|geslo|κωδικός(πρόσβασης)?|パスワード|密码|密碼|비밀번호)s?"
              + PASSWORD_QUALIFIERS);

  private static final Pattern SIGN_IN_NAME =
      Pattern.compile(
          "principal ?name|prinzipalname|nom d.utilisateur principal|nome (dell.)?entità utente|^upn$");

  /** Of Microsoft's proxy addresses, the primary one has this prefix in upper case. */
  private static final Pattern PRIMARY_PROXY_ADDRESS =
      Pattern.compile("SMTP:([^@\\s]+@[\\p{L}\\p{N}.-]+)");

  private static final List<Pattern> ADDRESS_HEADERS =
      List.of(
          Pattern.compile("e-?mail|e-?post|correo|courriel|почт|メール|邮|郵|메일"),
          SIGN_IN_NAME,
          Pattern.compile("^mail$|add?ress|indirizzo|direcci|endere|адрес|アドレス"),
          Pattern.compile("user|account|login|benutzer|konto|utente|usuario|utilisateur|mailbox"));

  /**
   * Matches a column name: words, possibly with a remark in brackets. Digits are excluded because
   * they suggest a password.
   */
  private static final Pattern COLUMN_NAME =
      Pattern.compile("[\\p{L}\\p{M}\\s()\\[\\]_/.:*'’-]{1,60}");

  /** These must match the whole name without its remark, spaces and punctuation. */
  private static final Map<Column, Pattern> OTHER_HEADERS =
      Map.of(
          Column.NAME,
              Pattern.compile(
                  "(display|full|real)?name|anzeigename|nome?|nombre|naam|nom(e|bre)completo|nomcomplet|nomevisualizzato|שם(מלא)?|الاسم"),
          Column.FIRST_NAME,
              Pattern.compile(
                  "(first|given|fore|vor)name|prénom|primeironome|nomepróprio|voornaam|שםפרטי|الاسمالأول"),
          Column.LAST_NAME,
              Pattern.compile(
                  "(last|family|sur|nach)name|cognome|apell?idos?|sobrenome|últimonome|nomdefamille|familienname|achternaam|שםמשפחה|اسمالعائلة"),
          Column.STATUS, Pattern.compile("blockcredential|accountenabled|status"),
          Column.QUOTA, Pattern.compile("(mail|mailbox)?quota(in)?([kmgt]i?b|bytes)?"));

  private static final Pattern SECOND_ADDRESS =
      Pattern.compile(
          "alternat|authentication|recovery|secondary|manager|proxy|usage|nickname|new primary|user ?type|enabled");
  private static final Pattern REMARK_OR_PUNCTUATION = Pattern.compile("[(\\[].*|\\P{L}");
  private static final Pattern UNIT = Pattern.compile("([kmgt]i?b|bytes)\\W*$");

  enum Column {
    ADDRESS,
    /** Beside a sign-in name, which need not receive mail. */
    PRIMARY_ADDRESS,
    PROXY_ADDRESSES,
    PASSWORD,
    NAME,
    FIRST_NAME,
    LAST_NAME,
    QUOTA,
    STATUS
  }

  private final List<String> headers;

  /** Without the unnamed columns at the end. */
  private final int count;

  private final Map<Column, Integer> positions = new EnumMap<>(Column.class);

  /** The columns whose names suggest an address, the likeliest first. */
  private final List<Integer> addressCandidates;

  /** Takes any row; {@link #has} tells whether it was a header. */
  AccountCsvColumns(List<String> headers) {
    this.headers =
        headers.stream()
            .map(name -> CharMatcher.whitespace().trimAndCollapseFrom(name, ' '))
            .toList();
    this.count =
        IntStream.range(0, headers.size()).filter(i -> !headers.get(i).isEmpty()).max().orElse(0)
            + 1;
    unused(AccountCsvColumns::namesPassword)
        .findFirst()
        .ifPresent(i -> positions.put(Column.PASSWORD, i));
    OTHER_HEADERS.forEach(
        (column, pattern) ->
            unused(
                    name ->
                        pattern
                            .matcher(REMARK_OR_PUNCTUATION.matcher(name).replaceAll(""))
                            .matches())
                .findFirst()
                .ifPresent(i -> positions.put(column, i)));
    // In "Nome, Cognome" and "Vorname, Name", the name is the other half.
    if (has(Column.NAME)
        && has(Column.FIRST_NAME) != has(Column.LAST_NAME)
        && header(Column.NAME).matches("name|nome?|nombre|naam")) {
      positions.put(
          has(Column.FIRST_NAME) ? Column.LAST_NAME : Column.FIRST_NAME,
          positions.remove(Column.NAME));
    }
    addressCandidates =
        ADDRESS_HEADERS.stream()
            .flatMap(
                pattern -> unused(pattern.asPredicate().and(SECOND_ADDRESS.asPredicate().negate())))
            .toList();
    addressCandidates.stream().findFirst().ifPresent(i -> positions.put(Column.ADDRESS, i));
    if (SIGN_IN_NAME.matcher(header(Column.ADDRESS)).find()) {
      unused(name -> name.matches("mail|primary ?smtp ?address"))
          .findFirst()
          .ifPresent(i -> positions.put(Column.PRIMARY_ADDRESS, i));
      unused(name -> name.contains("proxy"))
          .findFirst()
          .ifPresent(i -> positions.put(Column.PROXY_ADDRESSES, i));
    }
  }

  /** Whether a header names the password's column. */
  public static boolean namesPassword(String header) {
    String name = header.toLowerCase(Locale.ROOT);
    return COLUMN_NAME.matcher(name).matches()
        && PASSWORD_HEADER.matcher(REMARK_OR_PUNCTUATION.matcher(name).replaceAll("")).matches();
  }

  /** Whether a password is only the stars that an export shows in its place. */
  public static boolean isMasked(String password) {
    return password.matches("[*•●]{3,}");
  }

  /** The position of the column that a header row most likely has the addresses in. */
  public static Optional<Integer> findAddress(List<String> headers) {
    return Optional.ofNullable(new AccountCsvColumns(headers).positions.get(Column.ADDRESS));
  }

  boolean has(Column column) {
    return positions.containsKey(column);
  }

  int count() {
    return count;
  }

  /** The names of the columns that are not imported. */
  List<String> unknown() {
    return IntStream.range(0, headers.size())
        .filter(i -> !positions.containsValue(i))
        .mapToObj(headers::get)
        .filter(name -> !name.isEmpty())
        .toList();
  }

  /** Lets the first row decide between columns such as "Username" and a postal "Address". */
  void chooseAddress(List<String> firstRow) {
    if (!ADDRESS_HEADERS.get(0).matcher(header(Column.ADDRESS)).find()) {
      addressCandidates.stream()
          .filter(i -> i < firstRow.size() && firstRow.get(i).contains("@"))
          .findFirst()
          .ifPresent(i -> positions.put(Column.ADDRESS, i));
    }
  }

  String text(Column column, List<String> row) {
    int position = positions.getOrDefault(column, row.size());
    return position < row.size() ? row.get(position) : "";
  }

  String address(List<String> row) {
    String primary = text(Column.PRIMARY_ADDRESS, row);
    if (primary.contains("@")) {
      return primary;
    }
    Matcher proxy = PRIMARY_PROXY_ADDRESS.matcher(text(Column.PROXY_ADDRESSES, row));
    return proxy.find() ? proxy.group(1) : text(Column.ADDRESS, row);
  }

  /** Whether an export says that the user may not log in. */
  boolean isBlocked(List<String> row) {
    String status = text(Column.STATUS, row).strip().toLowerCase(Locale.ROOT);
    return header(Column.STATUS).startsWith("status")
        ? status.matches("suspended|archived")
        : status.equals(header(Column.STATUS).startsWith("block") ? "true" : "false");
  }

  String name(List<String> row) {
    String name = text(Column.NAME, row);
    return name.isBlank()
        ? (text(Column.FIRST_NAME, row) + " " + text(Column.LAST_NAME, row)).strip()
        : name;
  }

  /** A bare number gets the unit of a header such as "Quota (MB)". */
  String quota(List<String> row) {
    String quota = text(Column.QUOTA, row).strip();
    Matcher unit = UNIT.matcher(header(Column.QUOTA));
    return quota.matches("[0-9.,]+") && unit.find() ? quota + " " + unit.group(1) : quota;
  }

  private String header(Column column) {
    return text(column, headers).toLowerCase(Locale.ROOT);
  }

  /** "Email password" must not also be the address column. */
  private Stream<Integer> unused(Predicate<String> name) {
    return IntStream.range(0, Math.min(headers.size(), MAX_RECOGNIZED_COLUMNS))
        .filter(i -> !positions.containsValue(i) && COLUMN_NAME.matcher(headers.get(i)).matches())
        .filter(i -> name.test(headers.get(i).toLowerCase(Locale.ROOT)))
        .boxed();
  }
}
