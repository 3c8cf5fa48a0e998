package dev.staffetta.jmap.mail;

import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.EncodedWords;
import dev.staffetta.mime.MimeParameter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The parts of a message as presented to the user: those to display in sequence, as text or as
 * HTML, and the attachments (RFC 8621 4.1.4).
 */
public record EmailBodyPartLists(
    List<BodyPart> textBody, List<BodyPart> htmlBody, List<BodyPart> attachments) {
  public EmailBodyPartLists {
    textBody = List.copyOf(textBody);
    htmlBody = List.copyOf(htmlBody);
    attachments = List.copyOf(attachments);
  }

  /** Those of a message. */
  public static EmailBodyPartLists of(BodyPart message) {
    PartClassifier sorter = new PartClassifier();
    sorter.sort(List.of(message), "mixed", false, true, true);
    return new EmailBodyPartLists(sorter.text, sorter.html, sorter.attachments);
  }

  /**
   * Whether there is something to be downloaded. Apple Mail marks documents and photos as inline,
   * so the disposition alone does not tell.
   */
  public boolean hasAttachment() {
    return attachments.stream().anyMatch(part -> !isInline(part) || isFile(part))
        || htmlBody.stream().anyMatch(part -> isMedia(part) && isFile(part));
  }

  private static boolean isInline(BodyPart part) {
    return part.disposition().filter(shown -> shown.type().equals("inline")).isPresent();
  }

  /** Whether an inline part is a file, and not a signature or something that the HTML embeds. */
  private static boolean isFile(BodyPart part) {
    if (isMedia(part) || part.type().is("text") || part.type().is("application", "octet-stream")) {
      return nameOf(part).isPresent() && part.id().isEmpty() && part.location().isEmpty();
    }
    return !part.type().subtype().endsWith("-signature");
  }

  /** The name that a part is to be saved under. */
  public static Optional<String> nameOf(BodyPart part) {
    return part.disposition()
        .flatMap(shown -> text(shown.parameter("filename"), shown.parameters(), "filename"))
        .or(() -> text(part.type().parameter("name"), part.type().parameters(), "name"));
  }

  /** Many programs use encoded words, which have no place there (RFC 2047 5). */
  private static Optional<String> text(
      Optional<String> value, List<MimeParameter> parameters, String name) {
    boolean isPlain = parameters.stream().noneMatch(p -> p.name().startsWith(name + "*"));
    return isPlain ? value.map(EncodedWords::decode) : value;
  }

  static boolean isMedia(BodyPart part) {
    return part.type().is("image") || part.type().is("audio") || part.type().is("video");
  }

  /** Walks through the parts, as the RFC suggests it. Used once. */
  private static final class PartClassifier {
    private final List<BodyPart> text = new ArrayList<>();
    private final List<BodyPart> html = new ArrayList<>();
    private final List<BodyPart> attachments = new ArrayList<>();

    /**
     * Puts parts into their lists.
     *
     * @param within the subtype of the multipart that they are in
     * @param isText whether the text's list takes more; likewise the HTML's: below a choice that
     *     was made one does not
     */
    private void sort(
        List<BodyPart> parts,
        String within,
        boolean isInAlternative,
        boolean isText,
        boolean isHtml) {
      boolean isAlternative = within.equals("alternative");
      boolean takesText = isText;
      boolean takesHtml = isHtml;
      int textsBefore = text.size();
      int htmlsBefore = html.size();
      for (int i = 0; i < parts.size(); i++) {
        BodyPart part = parts.get(i);
        if (part.type().is("multipart")) {
          String subtype = part.type().subtype();
          sort(
              part.parts(),
              subtype,
              isInAlternative || subtype.equals("alternative"),
              takesText,
              takesHtml);
        } else if (!isShown(part, within, i)) {
          attachments.add(part);
        } else if (isAlternative) {
          if (part.type().is("text", "plain")) {
            add(text, part, takesText);
          } else if (part.type().is("text", "html")) {
            add(html, part, takesHtml);
          } else {
            attachments.add(part);
          }
        } else {
          if (isInAlternative) {
            takesHtml &= !part.type().is("text", "plain");
            takesText &= !part.type().is("text", "html");
          }
          add(text, part, takesText);
          add(html, part, takesHtml);
          if (isMedia(part) && !(takesText && takesHtml)) {
            attachments.add(part);
          }
        }
      }
      if (isAlternative && takesText && takesHtml) {
        boolean hasText = text.size() > textsBefore;
        boolean hasHtml = html.size() > htmlsBefore;
        if (hasHtml && !hasText) {
          text.addAll(List.copyOf(html.subList(htmlsBefore, html.size())));
        } else if (hasText && !hasHtml) {
          html.addAll(List.copyOf(text.subList(textsBefore, text.size())));
        }
      }
    }

    private static void add(List<BodyPart> list, BodyPart part, boolean isTaken) {
      if (isTaken) {
        list.add(part);
      }
    }

    /** Whether a part belongs to the body, not to the attachments. */
    private static boolean isShown(BodyPart part, String within, int index) {
      boolean isAttachment =
          part.disposition().filter(shown -> shown.type().equals("attachment")).isPresent();
      boolean isBody =
          part.type().is("text", "plain") || part.type().is("text", "html") || isMedia(part);
      return !isAttachment
          && isBody
          && (index == 0
              || (!within.equals("related") && (isMedia(part) || nameOf(part).isEmpty())));
    }
  }
}
