package dev.staffetta.imap.grammar;

/**
 * The range of search results that a client wants: {@code 1:500}, or {@code -1:-100} for the newest
 * hundred (RFC 9394 4, partial-range).
 *
 * @param isFromLast whether it counts from the last one found
 * @param near from 1
 * @param far not below {@code near}
 */
public record PartialRange(boolean isFromLast, long near, long far) {
  static PartialRange read(ImapTokenizer reader) throws ImapSyntaxException {
    boolean isFromLast = reader.take('-');
    long one = reader.number32(1);
    reader.expect(':');
    if (isFromLast) {
      reader.expect('-');
    }
    long other = reader.number32(1);
    return new PartialRange(isFromLast, Math.min(one, other), Math.max(one, other));
  }

  /** The index of the first of them among so many; {@link #to} if there is none. */
  public int from(int size) {
    return within(size, isFromLast ? size - far : near - 1);
  }

  /** The index behind the last of them among so many. */
  public int to(int size) {
    return within(size, isFromLast ? size - near + 1 : far);
  }

  private static int within(int size, long index) {
    return (int) Math.max(0, Math.min(index, size));
  }

  /** As clients write it. */
  @Override
  public String toString() {
    return isFromLast ? "-" + near + ":-" + far : near + ":" + far;
  }
}
