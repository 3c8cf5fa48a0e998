package dev.staffetta.imap.grammar;

import dev.staffetta.imap.SequenceSet;
import dev.staffetta.imap.search.SearchKey;
import java.util.Optional;

/** Parses what CONDSTORE and QRESYNC add to SELECT, STORE and SEARCH (RFC 7162 7). */
final class CondstoreParser {
  private CondstoreParser() {}

  /** Parses the optional parameters of a SELECT: {@code (CONDSTORE)}, {@code (QRESYNC (1 2))}. */
  static SelectParameters selectParameters(ImapTokenizer reader) throws ImapSyntaxException {
    if (!reader.take(' ')) {
      return SelectParameters.NONE;
    }
    boolean condstore = false;
    Optional<SelectParameters.QresyncState> qresync = Optional.empty();
    reader.expect('(');
    do {
      String name = reader.keyword();
      switch (name) {
        case "CONDSTORE" -> condstore = true;
        case "QRESYNC" -> {
          if (qresync.isPresent()) {
            throw new ImapSyntaxException("QRESYNC may be given only once");
          }
          qresync = Optional.of(qresyncState(reader));
        }
        default -> throw new ImapSyntaxException("unknown SELECT parameter " + name);
      }
    } while (reader.take(' '));
    reader.expect(')');
    return new SelectParameters(condstore, qresync);
  }

  private static SelectParameters.QresyncState qresyncState(ImapTokenizer reader)
      throws ImapSyntaxException {
    reader.space();
    reader.expect('(');
    long uidValidity = reader.number32(1);
    reader.space();
    long modseq = positiveModseq(reader);
    Optional<SequenceSet> uids = Optional.empty();
    if (reader.take(' ') && !reader.isNext('(')) {
      uids = Optional.of(knownSet(reader));
      reader.take(' ');
    }
    Optional<SequenceMatchData> matchData = Optional.empty();
    if (reader.take('(')) {
      SequenceSet numbers = knownSet(reader);
      reader.space();
      matchData = Optional.of(new SequenceMatchData(numbers, knownSet(reader)));
      if (size(numbers) != size(matchData.get().uids())) {
        throw new ImapSyntaxException("QRESYNC requires as many UIDs as sequence numbers");
      }
      reader.expect(')');
    }
    reader.expect(')');
    return new SelectParameters.QresyncState(uidValidity, modseq, uids, matchData);
  }

  private static SequenceSet knownSet(ImapTokenizer reader) throws ImapSyntaxException {
    SequenceSet set = reader.sequenceSet();
    if (set.ranges().get(set.ranges().size() - 1).last() == SequenceSet.STAR) {
      throw new ImapSyntaxException("* is not allowed in QRESYNC known sets (RFC 7162 7)");
    }
    return set;
  }

  private static long size(SequenceSet set) {
    return set.ranges().stream().mapToLong(range -> range.last() - range.first() + 1).sum();
  }

  private static long positiveModseq(ImapTokenizer reader) throws ImapSyntaxException {
    long modseq = reader.number();
    if (modseq == 0) {
      throw new ImapSyntaxException("the modseq must be greater than 0");
    }
    return modseq;
  }

  /** Parses the optional STORE modifier {@code (UNCHANGEDSINCE 12345)} and the space after it. */
  static Optional<Long> unchangedSince(ImapTokenizer reader) throws ImapSyntaxException {
    if (!reader.take('(')) {
      return Optional.empty();
    }
    String name = reader.keyword();
    if (!name.equals("UNCHANGEDSINCE")) {
      throw new ImapSyntaxException("unknown STORE modifier " + name);
    }
    reader.space();
    long modseq = reader.number();
    reader.expect(')');
    reader.space();
    return Optional.of(modseq);
  }

  /**
   * Parses the arguments of the search key MODSEQ. A message has one modseq for all its flags, so
   * the entry name and type are ignored (RFC 7162 3.1.5).
   */
  static SearchKey modseq(ImapTokenizer reader) throws ImapSyntaxException {
    if (reader.isNext('"')) {
      reader.string();
      reader.space();
      String type = reader.keyword();
      if (!type.equals("PRIV") && !type.equals("SHARED") && !type.equals("ALL")) {
        throw new ImapSyntaxException(
            "the MODSEQ entry type must be priv, shared or all, not " + type);
      }
      reader.space();
    }
    return new SearchKey.Modseq(reader.number());
  }
}
