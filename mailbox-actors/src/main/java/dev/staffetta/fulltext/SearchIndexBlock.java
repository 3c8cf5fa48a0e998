package dev.staffetta.fulltext;

import dev.staffetta.imap.search.AccentFolder;
import dev.staffetta.ports.TextIndex.SearchTerm;
import dev.staffetta.ports.TextIndex.SortFields;
import dev.staffetta.ports.TextIndex.TextField;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.zip.CRC32;

/**
 * An immutable search index block for a few thousand messages of an account: their sort keys, and
 * which words occur in which message. Thread-safe. Everything but its header is read and verified
 * on each access.
 */
final class SearchIndexBlock {
  /**
   * Another one when the form changes, or what is read of mails: how texts are decoded, folded, and
   * cut into words. Some of that is Java's, and not the same in each. Who meets another form makes
   * the file anew.
   */
  static final int FORMAT_VERSION = 0x53544602 + (Runtime.version().feature() << Byte.SIZE);

  /** Marks of a mail. */
  static final int HAS_ATTACHMENT = 1;

  /** Its words are in the lists. */
  static final int HAS_WORDS = 2;

  /** Of its subject only the beginning is here. */
  static final int IS_SUBJECT_CUT = 4;

  /** It has a date of its own. */
  static final int HAS_DATE = 8;

  /** The sections of a file, in their order: before them stand the size and CRC-32 of each. */
  enum Section {
    IDS(0),
    MARKS(1),
    DATES(2),
    FROM(3),
    TO(4),
    CC(5),
    BCC(6),
    SUBJECT(7),
    FIRST_FROM(8),
    FIRST_TO(9),
    BASE_SUBJECT(10),
    VISIBLE_SUBJECT(11),
    FILE_NAMES(12),
    HEADER_WORDS(13),
    /** Words of bodies that only IMAP finds: markup, and words with accents. */
    SOURCE_WORDS(14),
    /** Words of bodies that only JMAP finds: words without their accents. */
    VISIBLE_WORDS(15),
    /** Words of bodies that both find, which are most. */
    BODY_WORDS(16);

    private final int number;

    Section(int number) {
      this.number = number;
    }
  }

  private static final int SECTIONS = Section.values().length;
  static final int HEAD_BYTES = Integer.BYTES * (1 + 2 * SECTIONS);

  /** Ids that are read together by who needs few at a time. */
  private static final int IDS_PER_READ = 256;

  private final IndexBlockSource file;
  private final ByteBuffer head;
  private final int size;

  /** Which mails have a text: surely, or perhaps. */
  record Matches(BitSet sure, BitSet open) {}

  /**
   * @throws DamagedBlockException if it is none, or not all of one
   */
  SearchIndexBlock(IndexBlockSource file) {
    this.file = file;
    if (file.size() <= HEAD_BYTES) {
      throw new DamagedBlockException("it has " + file.size() + " bytes");
    }
    this.head = ByteBuffer.wrap(file.read(0, HEAD_BYTES));
    if (head.getInt(0) != FORMAT_VERSION) {
      throw new DamagedBlockException("it has an unknown format");
    }
    long length = HEAD_BYTES;
    for (Section section : Section.values()) {
      length += Math.max(0, sizeOf(section));
    }
    if (file.size() != length) {
      throw new DamagedBlockException("it has " + file.size() + " bytes, not " + length);
    }
    if (sizeOf(Section.IDS) < IndexBlockIds.BYTES) {
      throw new DamagedBlockException("it contains no messages");
    }
    this.size = ids().size();
  }

  private int sizeOf(Section section) {
    return head.getInt(Integer.BYTES * (1 + 2 * section.number));
  }

  private long startOf(Section section) {
    long start = HEAD_BYTES;
    for (Section before : Section.values()) {
      start += before.number < section.number ? sizeOf(before) : 0;
    }
    return start;
  }

  private ByteBuffer section(Section section) {
    byte[] bytes = file.read(startOf(section), sizeOf(section));
    CRC32 crc = new CRC32();
    crc.update(bytes);
    if ((int) crc.getValue() != head.getInt(Integer.BYTES * (2 + 2 * section.number))) {
      throw new DamagedBlockException(section + " is corrupt");
    }
    return ByteBuffer.wrap(bytes);
  }

  /** How many mails. */
  int size() {
    return size;
  }

  /** In bytes. */
  long bytes() {
    return file.size();
  }

  /** The ids of its mails. */
  IndexBlockIds ids() {
    return IndexBlockIds.inMemory(section(Section.IDS));
  }

  /** The same, read as they are asked for. */
  IndexBlockIds lazyIds() {
    return IndexBlockIds.onDisk(
        (from, count) ->
            ByteBuffer.wrap(
                file.read(
                    startOf(Section.IDS) + (long) from * IndexBlockIds.BYTES,
                    count * IndexBlockIds.BYTES)),
        size,
        IDS_PER_READ);
  }

  /** Looks for some texts, which are case-folded, in all mails; in their order. */
  List<Matches> find(List<SearchTerm> texts) {
    BlockSearch look = new BlockSearch();
    return texts.stream().map(look::find).toList();
  }

  /** One look for several texts: what is looked through is read once, as it is much. */
  private final class BlockSearch {
    private final Map<Section, TextColumn> columns = new EnumMap<>(Section.class);
    private final Map<Section, InvertedIndex> words = new EnumMap<>(Section.class);
    private final ByteBuffer marks = section(Section.MARKS);

    Matches find(SearchTerm sought) {
      Matches matches = new Matches(new BitSet(size), new BitSet(size));
      String text = sought.text();
      String plain = AccentFolder.foldCaseFolded(text);
      for (TextField where : sought.where()) {
        switch (where) {
          case FROM -> inColumn(Section.FROM, plain, matches);
          case TO -> inColumn(Section.TO, plain, matches);
          case CC -> inColumn(Section.CC, plain, matches);
          case BCC -> inColumn(Section.BCC, plain, matches);
          case SUBJECT -> {
            inColumn(Section.SUBJECT, text, matches);
            matches.open().or(marked(IS_SUBJECT_CUT));
          }
          case VISIBLE_SUBJECT -> inColumn(Section.VISIBLE_SUBJECT, plain, matches);
          case FILE_NAME -> inColumn(Section.FILE_NAMES, plain, matches);
          case HEADER -> inWords(List.of(Section.HEADER_WORDS), QueryTerms.of(text), matches);
          case BODY ->
              inWords(
                  List.of(Section.BODY_WORDS, Section.SOURCE_WORDS), QueryTerms.of(text), matches);
          case VISIBLE_BODY ->
              inWords(
                  List.of(Section.BODY_WORDS, Section.VISIBLE_WORDS),
                  QueryTerms.of(plain),
                  matches);
          case ATTACHMENT -> matches.sure().or(marked(HAS_ATTACHMENT));
        }
      }
      matches.open().andNot(matches.sure());
      return matches;
    }

    private void inColumn(Section section, String text, Matches matches) {
      columns
          .computeIfAbsent(section, SearchIndexBlock.this::column)
          .find(Utf8Octets.of(text), matches.sure());
    }

    private void inWords(List<Section> sections, QueryTerms sought, Matches matches) {
      BitSet all = marked(HAS_WORDS);
      BitSet unread = new BitSet(size);
      unread.set(0, size);
      unread.andNot(all);
      matches.open().or(unread);
      for (String pattern : sought.patterns()) {
        BitSet having = new BitSet(size);
        for (Section section : sections) {
          words
              .computeIfAbsent(section, unmet -> InvertedIndex.read(section(unmet)))
              .find(pattern, having);
        }
        all.and(having);
      }
      (sought.isExact() ? matches.sure() : matches.open()).or(all);
    }

    private BitSet marked(int mark) {
      BitSet marked = new BitSet(size);
      for (int mail = 0; mail < size; mail++) {
        marked.set(mail, (marks.get(mail) & mark) != 0);
      }
      return marked;
    }
  }

  private TextColumn column(Section section) {
    return TextColumn.read(section(section), size);
  }

  /** What all mails are ordered by. */
  Headings headings() {
    return new Headings();
  }

  /** The headings of all mails, made as they are asked for. */
  final class Headings {
    private final TextColumn from = column(Section.FIRST_FROM);
    private final TextColumn to = column(Section.FIRST_TO);
    private final TextColumn subject = column(Section.BASE_SUBJECT);
    private final ByteBuffer dates = section(Section.DATES);
    private final ByteBuffer marks = section(Section.MARKS);

    SortFields of(int mail) {
      return new SortFields(
          from.get(mail),
          to.get(mail),
          subject.get(mail),
          (marks.get(mail) & HAS_DATE) == 0
              ? OptionalLong.empty()
              : OptionalLong.of(dates.getLong(mail * Long.BYTES)));
    }
  }
}
