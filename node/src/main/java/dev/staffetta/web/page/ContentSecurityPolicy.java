package dev.staffetta.web.page;

/** What a document may load and do (Content Security Policy Level 3). */
enum ContentSecurityPolicy {
  /**
   * A page: its own files only, and no script that stands in a document. A blob: frame shows a PDF
   * attachment in the browser's viewer.
   */
  PAGE(
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob: data:;"
          + " connect-src 'self'; frame-src 'self' blob:; manifest-src 'self'; base-uri 'none';"
          + " form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script';"
          + " trusted-types lit-html dompurify"),
  /** Untrusted content: nothing is loaded, nothing runs. */
  LETTER(letter("blob: data:")),
  /** The same after its reader wanted to see its pictures. */
  LETTER_WITH_PICTURES(letter("blob: data: https: http:"));

  private final String text;

  ContentSecurityPolicy(String text) {
    this.text = text;
  }

  /**
   * The page that shows it reaches into it and measures it, which its scripts never could: there
   * are none. Printing the frame needs {@code allow-modals}.
   */
  private static String letter(String pictures) {
    return "default-src 'none'; style-src 'unsafe-inline'; img-src "
        + pictures
        + "; base-uri 'none'; form-action 'none'; frame-ancestors 'self';"
        + " sandbox allow-same-origin allow-modals allow-popups allow-popups-to-escape-sandbox";
  }

  /** For the header {@code Content-Security-Policy}. */
  String text() {
    return text;
  }

  /** That of a file. */
  static ContentSecurityPolicy of(String name) {
    return switch (name) {
      case "letter.html" -> LETTER;
      case "letter-with-pictures.html" -> LETTER_WITH_PICTURES;
      default -> PAGE;
    };
  }
}
