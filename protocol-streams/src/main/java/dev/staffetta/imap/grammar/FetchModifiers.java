package dev.staffetta.imap.grammar;

import java.util.Optional;

/**
 * The modifiers that limit a FETCH to some of the messages it names (RFC 4466 2.4).
 *
 * @param partial applies before {@code changedSince} (RFC 9394 3.4)
 */
public record FetchModifiers(
    Optional<PartialRange> partial, Optional<ChangedSinceModifier> changedSince) {
  public static final FetchModifiers NONE = new FetchModifiers(Optional.empty(), Optional.empty());

  /** Parses the optional modifiers, which follow a space and are in parentheses. */
  static FetchModifiers read(ImapTokenizer reader, boolean byUid) throws ImapSyntaxException {
    if (!reader.take(' ')) {
      return NONE;
    }
    Optional<PartialRange> partial = Optional.empty();
    Optional<Long> modseq = Optional.empty();
    boolean vanished = false;
    reader.expect('(');
    do {
      String name = reader.keyword();
      switch (name) {
        case "PARTIAL" -> {
          reader.space();
          partial = Optional.of(PartialRange.read(reader));
        }
        case "CHANGEDSINCE" -> {
          reader.space();
          modseq = Optional.of(reader.number());
        }
        case "VANISHED" -> vanished = true;
        default -> throw new ImapSyntaxException("unknown FETCH modifier " + name);
      }
    } while (reader.take(' '));
    reader.expect(')');
    if (vanished && (modseq.isEmpty() || !byUid)) {
      throw new ImapSyntaxException(
          "VANISHED requires UID FETCH with CHANGEDSINCE (RFC 7162 3.2.6)");
    }
    boolean reportsVanished = vanished;
    return new FetchModifiers(
        partial, modseq.map(since -> new ChangedSinceModifier(since, reportsVanished)));
  }
}
