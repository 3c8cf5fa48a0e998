package dev.staffetta.spam;

import dev.staffetta.config.Unicode;
import java.util.Set;

/**
 * Streaming HTML tokenizer that reports visible text, hidden text and start tags.
 *
 * <p>Builds no tree: at any nesting depth it holds only the start of one tag and one counter. Not
 * thread-safe; one instance per text.
 */
final class HtmlTokenizer {
  /** What is told of a text, in order. */
  interface Listener {
    void text(char c, boolean isHidden);

    /** An element begins. */
    void begin(HtmlTag tag);
  }

  private enum State {
    TEXT,
    TAG,
    COMMENT,
    /** What no reader sees, up to the end tag: a script, or a style sheet. */
    RAW
  }

  /** Of a tag; what follows is passed over. */
  private static final int MAX_TAG_LENGTH = 4096;

  private static final int MAX_REFERENCE_LENGTH = 10;

  /** Where one of these begins or ends, a word does. Any other tag may stand within a word. */
  private static final Set<String> BLOCKS =
      Set.of(
          "address",
          "article",
          "aside",
          "blockquote",
          "body",
          "br",
          "caption",
          "center",
          "dd",
          "div",
          "dl",
          "dt",
          "fieldset",
          "footer",
          "form",
          "h1",
          "h2",
          "h3",
          "h4",
          "h5",
          "h6",
          "head",
          "header",
          "hr",
          "html",
          "img",
          "input",
          "li",
          "main",
          "nav",
          "ol",
          "option",
          "p",
          "pre",
          "section",
          "select",
          "table",
          "tbody",
          "td",
          "textarea",
          "tfoot",
          "th",
          "thead",
          "title",
          "tr",
          "ul");

  private static final Set<String> RAW = Set.of("script", "style");

  private final Listener listener;
  private final HiddenTextDetector hidden = new HiddenTextDetector();
  private final StringBuilder tag = new StringBuilder();
  private final StringBuilder reference = new StringBuilder();
  private State state = State.TEXT;

  /** Within a tag: the quote that is open, or 0. */
  private char quote;

  /** Within a tag: the last character that is no white space. */
  private char previous;

  /** Within a comment: how many hyphens were last. */
  private int hyphens;

  /** The element whose end tag ends {@link State#RAW}. */
  private String rawName = "";

  HtmlTokenizer(Listener listener) {
    this.listener = listener;
  }

  void accept(String text) {
    for (int i = 0; i < text.length(); i++) {
      accept(text.charAt(i));
    }
  }

  void finish() {
    endReference();
  }

  private void accept(char c) {
    switch (state) {
      case TEXT -> text(c);
      case TAG -> tag(c);
      case COMMENT -> {
        if (c == '>' && hyphens >= 2) {
          state = State.TEXT;
        }
        hyphens = c == '-' ? hyphens + 1 : 0;
      }
      case RAW -> raw(c);
    }
  }

  private void text(char c) {
    if (!reference.isEmpty()) {
      if (reference.length() < MAX_REFERENCE_LENGTH && (isAsciiLetterOrDigit(c) || c == '#')) {
        reference.append(c);
        return;
      }
      endReference();
      if (c == ';') {
        return;
      }
    }
    if (c == '<') {
      state = State.TAG;
      tag.setLength(0);
      quote = 0;
      previous = 0;
    } else if (c == '&') {
      reference.append(c);
    } else {
      listener.text(c, hidden.isHidden());
    }
  }

  private void endReference() {
    if (!reference.isEmpty()) {
      String shown = HtmlCharacterReferences.text(reference.substring(1));
      reference.setLength(0);
      for (int i = 0; i < shown.length(); i++) {
        listener.text(shown.charAt(i), hidden.isHidden());
      }
    }
  }

  private void tag(char c) {
    if (tag.isEmpty() && !isAsciiLetterOrDigit(c) && "/!?".indexOf(c) < 0) {
      // A less-than sign that begins no tag is text.
      state = State.TEXT;
      listener.text('<', hidden.isHidden());
      text(c);
      return;
    }
    if (quote != 0) {
      quote = c == quote ? 0 : quote;
    } else if (c == '>') {
      state = State.TEXT;
      endTag();
      return;
    } else if ((c == '"' || c == '\'') && previous == '=') {
      quote = c;
    }
    previous = Character.isWhitespace(c) ? previous : c;
    if (tag.length() < MAX_TAG_LENGTH) {
      tag.append(c);
    }
    if (tag.length() == 3 && tag.charAt(0) == '!' && tag.indexOf("!--") == 0) {
      state = State.COMMENT;
      hyphens = 2;
    }
  }

  private void endTag() {
    HtmlTag read = HtmlTag.of(tag);
    boolean endsWord = BLOCKS.contains(read.name());
    if (endsWord) {
      listener.text(' ', hidden.isHidden());
    }
    hidden.accept(read);
    if (endsWord) {
      listener.text(' ', hidden.isHidden());
    }
    if (!read.isEnd()) {
      listener.begin(read);
      if (RAW.contains(read.name())) {
        state = State.RAW;
        rawName = read.name();
        tag.setLength(0);
      }
    }
  }

  /** Looks for the end tag, of which as much as fits is in {@link #tag}. */
  private void raw(char c) {
    if (c == '<') {
      tag.setLength(0);
    }
    if (tag.length() < rawName.length() + 2) {
      tag.append(c);
    }
    if (c == '>' && Unicode.toLowerCase(tag.toString()).equals("</" + rawName)) {
      state = State.TEXT;
    }
  }

  private static boolean isAsciiLetterOrDigit(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  }
}
