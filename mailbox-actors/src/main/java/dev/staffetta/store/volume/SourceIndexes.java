package dev.staffetta.store.volume;

/** The log indexes that another replica had applied when it supplied some chunks. */
record SourceIndexes(long oldest, long newest) {
  static SourceIndexes of(long index) {
    return new SourceIndexes(index, index);
  }

  SourceIndexes with(long index) {
    return new SourceIndexes(Math.min(oldest, index), Math.max(newest, index));
  }
}
