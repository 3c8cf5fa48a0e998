package dev.staffetta.spam;

import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.EncodedWords;
import dev.staffetta.mime.MessageSummary;
import java.util.List;
import java.util.Optional;

/**
 * Finds the {@link MessageSignal}s and link hosts of a message while {@link SpamFeatureExtractor}
 * reads it. Distributes the input to the detectors for the header, text, markup and links, and adds
 * the signals that depend on several of them. Not thread-safe; one instance per message.
 */
final class MessageSignalDetector {
  /** About three lines. */
  private static final int LITTLE_TEXT_LETTERS = 200;

  /** Well above the length of a preheader, the hidden line that newsletters add for previews. */
  private static final int MUCH_HIDDEN_LETTERS = 500;

  private final MessageSummary message;
  private final SpamFeatureSet features;
  private final SignalCollector signals = new SignalCollector();
  private final HeaderSignalDetector header;
  private final AddressSignalDetector addresses;
  private final LinkSignalDetector links;
  private final TextSignalDetector text;
  private final HtmlSignalDetector html;
  private final WordingMatcher wording = new WordingMatcher();
  private final Optional<PlainAlternativeSample> plainAlternative;

  MessageSignalDetector(MessageSummary message, SpamFeatureSet features) {
    this.message = message;
    this.features = features;
    this.header = new HeaderSignalDetector(message, signals);
    this.addresses = new AddressSignalDetector(message.envelope(), signals);
    this.links = new LinkSignalDetector(addresses.authorHost(), features, signals);
    this.text = TextSignalDetector.forBody(signals, links::urlInText);
    this.html = new HtmlSignalDetector(text, links, signals);
    this.plainAlternative = PlainAlternativeSample.of(message.body());
  }

  HeaderSignalDetector header() {
    return header;
  }

  TextSignalDetector text() {
    return text;
  }

  HtmlSignalDetector html() {
    return html;
  }

  WordingMatcher wording() {
    return wording;
  }

  /** Processes a chunk of the message that starts at the given offset. */
  void offer(byte[] bytes, long offset) {
    plainAlternative.ifPresent(sample -> sample.offer(bytes, offset));
  }

  void endPart() {
    text.end();
    html.end();
    wording.end();
  }

  /** Adds the signals to the feature set. */
  void finish(List<BodyPart> displayedParts) {
    String subject = EncodedWords.decode(header.subject());
    headline(subject);
    headline(addresses.authorName());
    header.finish(subject);
    addresses.finish(subject, header.isFromDiscussionList());
    links.finish(header.hasField("list-unsubscribe"));
    text.finish();
    addWording();
    addBodyForm(displayedParts);
    addConversation(subject);
    signals.signals().forEach(features::add);
  }

  private void headline(String line) {
    TextSignalDetector headline = TextSignalDetector.forHeadline(signals);
    headline.accept(line);
    headline.finish();
    wording.accept(line);
  }

  private void addWording() {
    // A real account notice has the same words, but sends its reader nowhere else.
    boolean canCollectCredentials =
        links.hasThirdPartyLink()
            || signals.has(MessageSignal.PASSWORD_FORM)
            || signals.has(MessageSignal.FREEMAIL_REPLY_TO)
            || signals.has(MessageSignal.MISLEADING_SENDER_NAME);
    for (WordingMatcher.Match match : wording.matches()) {
      if (match.signal() != MessageSignal.PHISHING_WORDING || canCollectCredentials) {
        signals.add(match.signal(), match.points(), match.examples());
      }
    }
    signals.addIf(
        addresses.isFromFreemail()
            && !header.isFromDiscussionList()
            && !text.hasQuotation()
            && (signals.has(MessageSignal.SALES_WORDING)
                || signals.has(MessageSignal.UNSOLICITED_WORDING)),
        MessageSignal.FREEMAIL_BULK);
  }

  private void addBodyForm(List<BodyPart> displayedParts) {
    if (text.letterCount() - html.concealedCount() < LITTLE_TEXT_LETTERS) {
      signals.addIf(html.hasLinkedImage(), MessageSignal.IMAGE_ONLY);
      signals.addIf(
          links.hasThirdPartyLink() && !header.isFromDiscussionList(),
          MessageSignal.LINK_WITH_LITTLE_TEXT);
    }
    signals.addIf(html.concealedCount() >= MUCH_HIDDEN_LETTERS, MessageSignal.HIDDEN_TEXT);
    signals.addIf(
        plainAlternative.isEmpty()
            && !displayedParts.isEmpty()
            && displayedParts.get(0).type().is("text", "html"),
        MessageSignal.HTML_ONLY);
    signals.addIf(
        plainAlternative.filter(sample -> sample.differsFrom(features)).isPresent(),
        MessageSignal.ALTERNATIVES_DIFFER);
    signals.addIf(
        text.isAscii() && displayedParts.stream().anyMatch(MessageSignalDetector::isLegacyBase64),
        MessageSignal.NEEDLESS_ENCODING);
  }

  /** Many mail libraries encode all UTF-8 in Base64, so only other charsets count. */
  private static boolean isLegacyBase64(BodyPart part) {
    return part.encoding().filter("base64"::equals).isPresent()
        && part.type().parameter("charset").filter("utf-8"::equalsIgnoreCase).isEmpty();
  }

  private void addConversation(String subject) {
    boolean hasReference =
        message.envelope().inReplyTo().isPresent() || header.hasField("references");
    boolean hasQuotation = text.hasQuotation() || html.hasQuotation();
    signals.addIf(hasReference && hasQuotation, MessageSignal.QUOTING_REPLY);
    signals.addIf(
        subject.regionMatches(true, 0, "re:", 0, 3)
            && !hasReference
            && !hasQuotation
            && !header.isFromDiscussionList()
            && links.hasThirdPartyLink(),
        MessageSignal.FAKE_REPLY);
  }
}
