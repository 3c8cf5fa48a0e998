package dev.staffetta.admin.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.staffetta.admin.endpoint.Tenancy;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.table.IndexEntry;
import dev.staffetta.store.table.KeyCodec;
import dev.staffetta.store.table.RowRange;
import dev.staffetta.store.table.Table;
import dev.staffetta.store.table.ValueCodec;
import java.util.List;
import java.util.stream.Stream;

/** The tables of admin tokens and domain administrators. They are in the first partition. */
public final class AccessTables {
  /** The index of all tokens. */
  static final String ALL_TOKENS = "all";

  /** The index of the tokens for the whole cluster. The other indexes are tenancy ids. */
  private static final String CLUSTER_TOKENS = "cluster";

  private static final Table<String, StoredToken> UNINDEXED_TOKENS =
      Table.of(
          "tokens",
          KeyFamily.TOKEN,
          KeyCodec.of((id, out) -> out.text("r").text(id), in -> in.skip(2).text()),
          ValueCodec.json(StoredToken.class));

  /** The value is the token's stored key, which ends with its id and a zero. */
  static final Table<TokenName, String> TOKEN_NAMES =
      Table.of(
          "token names",
          KeyFamily.TOKEN,
          KeyCodec.of(
              (name, out) -> out.text("i").text(name.index()).utf8(name.position()),
              in -> new TokenName(in.skip(2).text(), in.utf8())),
          ValueCodec.of(
              UNINDEXED_TOKENS::encode, key -> new String(key, 3, key.length - 4, UTF_8)));

  /** By id. */
  static final Table<String, StoredToken> TOKENS = UNINDEXED_TOKENS.indexedBy(AccessTables::names);

  static final RowRange<String, StoredToken> ALL_TOKEN_ROWS =
      TOKENS.startingWith(key -> key.text("r"));

  /** The accounts that administer each tenancy. The value is empty. */
  static final Table<AdministratorKey, String> ADMINISTRATORS =
      Table.of(
          "administrators",
          KeyFamily.ADMINISTRATOR,
          KeyCodec.of(
              (key, out) -> out.text(key.tenancy()).text(key.account()),
              in -> new AdministratorKey(in.text(), in.text())),
          ValueCodec.TEXT);

  public static final List<Table<?, ?>> ALL = List.of(TOKENS, TOKEN_NAMES, ADMINISTRATORS);

  /**
   * An entry of a token index, or the beginning of some.
   *
   * @param position a {@link StoredToken#position} and a zero, or the start of that
   */
  record TokenName(String index, String position) {
    static TokenName of(String index, String position) {
      return new TokenName(index, position + '\0');
    }
  }

  record AdministratorKey(String tenancy, String account) {}

  private AccessTables() {}

  /** The indexes within which a token's name must be unique. */
  static List<String> scopesOf(StoredToken token) {
    return token.tenancies().isEmpty()
        ? List.of(CLUSTER_TOKENS)
        : token.tenancies().stream().map(Tenancy::id).toList();
  }

  private static List<IndexEntry> names(String id, StoredToken token) {
    return Stream.concat(Stream.of(ALL_TOKENS), scopesOf(token).stream())
        .map(index -> IndexEntry.row(TOKEN_NAMES, TokenName.of(index, token.position()), id))
        .toList();
  }
}
