package dev.staffetta.fulltext;

import com.google.common.collect.Sets;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import dev.staffetta.fulltext.SearchIndexBlock.Section;
import dev.staffetta.imap.search.AccentFolder;
import dev.staffetta.imap.search.SearchableTextExtractor;
import dev.staffetta.jmap.mail.index.EmailSearchText;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.TextIndex.SortFields;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.zip.CRC32;

/**
 * Builds a {@link SearchIndexBlock}, one message at a time. Takes about 20 MB of memory when full.
 */
final class SearchIndexBlockWriter {
  /** Mails in a block. */
  static final int MAX_MAILS = 4096;

  /** Different words in a block; some more when its last mail has many. */
  private static final int MAX_WORDS = 100_000;

  /** Chars of its headings; a few octets that a sender chooses may fold to very many. */
  private static final long MAX_TEXT_CHARS = 8_000_000;

  private final List<ContentId> ids = new ArrayList<>();
  private final List<EmailSearchText> texts = new ArrayList<>();
  private long textSize;
  private final ByteArrayDataOutput marks = ByteStreams.newDataOutput();
  private final InvertedIndex.Writer headerWords = new InvertedIndex.Writer();
  private final InvertedIndex.Writer bodyWords = new InvertedIndex.Writer();
  private final InvertedIndex.Writer sourceWords = new InvertedIndex.Writer();
  private final InvertedIndex.Writer visibleWords = new InvertedIndex.Writer();

  /** The different words of one mail, as far as there are not too many to be written down. */
  static final class MessageWords implements SearchableTextExtractor.Listener {
    /** More have no mails but those that hold something else than text. */
    private static final int MAX_WORDS_PER_MESSAGE = 10_000;

    private final Set<String> header = new HashSet<>();
    private final Set<String> body = new HashSet<>();
    private final Set<String> visible = new HashSet<>();
    private boolean isTooMuch;

    @Override
    public void header(String text) {
      add(text, header);
    }

    @Override
    public void body(String text) {
      add(text, body);
    }

    @Override
    public void visibleBody(String text) {
      add(text, visible);
    }

    private void add(String text, Set<String> to) {
      SearchTokenizer.tokenize(text, to::add);
      isTooMuch |= to.size() > MAX_WORDS_PER_MESSAGE;
    }

    /** This mail has to be read whenever somebody searches. */
    void markUnindexed() {
      isTooMuch = true;
    }
  }

  /** Adds a mail, whose id is higher than the one before. */
  void add(ContentId id, EmailSearchText text, MessageWords words) {
    int mail = ids.size();
    ids.add(id);
    texts.add(text);
    textSize += text.fields().stream().mapToInt(String::length).sum();
    marks.writeByte(
        (text.hasAttachment() ? SearchIndexBlock.HAS_ATTACHMENT : 0)
            | (words.isTooMuch ? 0 : SearchIndexBlock.HAS_WORDS)
            | (text.isSubjectTruncated() ? SearchIndexBlock.IS_SUBJECT_CUT : 0)
            | (text.sentAt().isPresent() ? SearchIndexBlock.HAS_DATE : 0));
    if (!words.isTooMuch) {
      words.header.forEach(word -> headerWords.add(mail, word));
      for (String word : words.body) {
        (words.visible.contains(word) ? bodyWords : sourceWords).add(mail, word);
      }
      Sets.difference(words.visible, words.body).forEach(word -> visibleWords.add(mail, word));
    }
  }

  boolean isEmpty() {
    return ids.isEmpty();
  }

  boolean isFull() {
    return ids.size() >= MAX_MAILS
        || headerWords.size() + bodyWords.size() + sourceWords.size() + visibleWords.size()
            >= MAX_WORDS
        || textSize >= MAX_TEXT_CHARS;
  }

  /** The file. */
  byte[] toBytes() {
    Map<Section, byte[]> sections = new EnumMap<>(Section.class);
    ByteArrayDataOutput numbers = ByteStreams.newDataOutput();
    for (ContentId id : ids) {
      numbers.writeLong(id.high());
      numbers.writeLong(id.low());
    }
    sections.put(Section.IDS, numbers.toByteArray());
    sections.put(Section.MARKS, marks.toByteArray());
    ByteArrayDataOutput dates = ByteStreams.newDataOutput();
    texts.forEach(text -> dates.writeLong(text.sentAt().orElse(0L)));
    sections.put(Section.DATES, dates.toByteArray());
    sections.put(Section.FROM, unaccentedColumn(EmailSearchText::from));
    sections.put(Section.TO, unaccentedColumn(EmailSearchText::to));
    sections.put(Section.CC, unaccentedColumn(EmailSearchText::cc));
    sections.put(Section.BCC, unaccentedColumn(EmailSearchText::bcc));
    sections.put(Section.SUBJECT, column(EmailSearchText::subject));
    sections.put(Section.VISIBLE_SUBJECT, unaccentedColumn(EmailSearchText::subject));
    sections.put(Section.FILE_NAMES, unaccentedColumn(EmailSearchText::fileNames));
    List<SortFields> headings = texts.stream().map(EmailSearchText::heading).toList();
    sections.put(
        Section.FIRST_FROM, TextColumn.write(headings.stream().map(SortFields::from).toList()));
    sections.put(
        Section.FIRST_TO, TextColumn.write(headings.stream().map(SortFields::to).toList()));
    sections.put(
        Section.BASE_SUBJECT,
        TextColumn.write(headings.stream().map(SortFields::subject).toList()));
    sections.put(Section.HEADER_WORDS, headerWords.toBytes());
    sections.put(Section.SOURCE_WORDS, sourceWords.toBytes());
    sections.put(Section.VISIBLE_WORDS, visibleWords.toBytes());
    sections.put(Section.BODY_WORDS, bodyWords.toBytes());
    ByteArrayDataOutput file = ByteStreams.newDataOutput();
    file.writeInt(SearchIndexBlock.FORMAT_VERSION);
    for (byte[] section : sections.values()) {
      CRC32 crc = new CRC32();
      crc.update(section);
      file.writeInt(section.length);
      file.writeInt((int) crc.getValue());
    }
    sections.values().forEach(file::write);
    return file.toByteArray();
  }

  private byte[] column(Function<EmailSearchText, String> text) {
    return TextColumn.write(texts.stream().map(text).toList());
  }

  private byte[] unaccentedColumn(Function<EmailSearchText, String> text) {
    return column(text.andThen(AccentFolder::foldCaseFolded));
  }
}
