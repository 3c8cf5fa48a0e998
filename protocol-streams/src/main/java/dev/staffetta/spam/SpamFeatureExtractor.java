package dev.staffetta.spam;

import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.EncodedWords;
import dev.staffetta.mime.HeaderAddress;
import dev.staffetta.mime.HeaderFieldReader;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.mime.TextDecoder;
import dev.staffetta.spam.SpamFeature.Kind;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.pekko.util.ByteString;

/**
 * Extracts features from a streamed message: from its visible text, its sender and the form of its
 * header.
 *
 * <p>Examines the first {@link #MAX_TEXT_BYTES} bytes of text as transmitted. Besides the features
 * it buffers only the start of one word, one tag and one header field. Not thread-safe; one
 * instance per message.
 */
public final class SpamFeatureExtractor {
  /** A mail of so much text is a book; one that hides its text behind so much is known by that. */
  static final int MAX_TEXT_BYTES = 512 * 1024;

  private final SpamFeatureSet features = new SpamFeatureSet();
  private final MessageOriginParser origins = new MessageOriginParser();
  private final HeaderFieldReader header;
  private final long headerSize;
  private final TextFeatureExtractor text = new TextFeatureExtractor(features);

  private final List<BodyPart> parts;

  /** Index of the part that comes next, or has begun. */
  private int next;

  private Optional<TextDecoder> decoder = Optional.empty();
  private Optional<HtmlTokenizer> html = Optional.empty();

  /** Of the next byte. */
  private long position;

  private int textTaken;

  /** A reader for a message that is kept here: its header tells where it came from. */
  public SpamFeatureExtractor(MessageSummary message) {
    this(message, Optional.empty());
  }

  /** A reader for a message whose header does not tell where it came from. */
  public SpamFeatureExtractor(MessageSummary message, MessageOrigin origin) {
    this(message, Optional.of(origin));
  }

  private SpamFeatureExtractor(MessageSummary message, Optional<MessageOrigin> known) {
    HeaderFeatureExtractor fields = new HeaderFeatureExtractor(features);
    this.header =
        new HeaderFieldReader(
            name -> fields.wants(name) || origins.wants(name),
            (name, value) -> {
              fields.field(name, value);
              boolean wasComplete = origins.isComplete();
              origins.field(name, value);
              if (known.isEmpty() && !wasComplete && origins.isComplete()) {
                origin(origins.origin());
              }
            });
    this.headerSize = message.headerSize();
    this.parts = DisplayedParts.of(message.body());
    known.ifPresent(this::origin);
    for (HeaderAddress author : message.envelope().from()) {
      author.host().ifPresent(host -> sender(author, host));
      author.name().ifPresent(name -> fields.words(Kind.NAME, "", EncodedWords.decode(name)));
    }
    form(message.body());
  }

  private void origin(MessageOrigin origin) {
    origin.client().ifPresent(this::networks);
    new TreeSet<>(origin.verifiedDomains())
        .forEach(domain -> features.add(SpamFeature.of(Kind.VERIFIED, domain)));
  }

  /** The client's own address, and what a provider usually has around it. */
  private void networks(InetAddress client) {
    byte[] octets = client.getAddress();
    int[] prefixes = octets.length == 4 ? new int[] {4, 3, 2} : new int[] {8, 6, 4};
    for (int prefix : prefixes) {
      StringBuilder network = new StringBuilder();
      for (int i = 0; i < prefix; i++) {
        network.append(
            octets.length == 4
                ? (i == 0 ? "" : ".") + (octets[i] & 0xff)
                : (i == 0 || i % 2 == 1 ? "" : ":") + String.format("%02x", octets[i]));
      }
      features.add(new SpamFeature(Kind.NETWORK, network.toString()));
    }
  }

  private void sender(HeaderAddress author, String host) {
    features.add(SpamFeature.of(Kind.SENDER, author.mailbox().orElse("") + "@" + host));
    features.add(SpamFeature.of(Kind.SENDER, host));
  }

  /** What it consists of; nests no deeper than the parser of messages lets it. */
  private void form(BodyPart part) {
    features.add(SpamFeature.of(Kind.FORM, part.type().type() + "/" + part.type().subtype()));
    part.type()
        .parameter("charset")
        .ifPresent(charset -> features.add(SpamFeature.of(Kind.FORM, "charset " + charset)));
    if (!features.isFull()) {
      part.parts().forEach(this::form);
    }
  }

  /** Whether what follows may tell anything new; if not, it need not be read. */
  public boolean wantsMore() {
    return position < headerSize
        || (next < parts.size() && textTaken < MAX_TEXT_BYTES && !features.isFull());
  }

  /** Takes the next chunk of the message. */
  public void offer(ByteString chunk) {
    byte[] bytes = chunk.toArrayUnsafe();
    int at = 0;
    if (position < headerSize) {
      at = (int) Math.min(bytes.length, headerSize - position);
      header.offer(bytes, at);
      position += at;
    }
    while (at < bytes.length && wantsMore()) {
      int taken = takeText(bytes, at);
      at += taken;
      position += taken;
    }
    position += bytes.length - at;
  }

  /** Takes bytes of a text, or before it; how many. */
  private int takeText(byte[] bytes, int at) {
    BodyPart part = parts.get(next);
    long end = part.bodyOffset() + part.bodySize();
    if (position >= end) {
      endPart();
      return 0;
    } else if (position < part.bodyOffset()) {
      return (int) Math.min(bytes.length - at, part.bodyOffset() - position);
    } else if (decoder.isEmpty()) {
      decoder = Optional.of(TextDecoder.of(part));
      html =
          part.type().is("text", "html") ? Optional.of(new HtmlTokenizer(text)) : Optional.empty();
    }
    int taken =
        (int) Math.min(Math.min(bytes.length - at, end - position), MAX_TEXT_BYTES - textTaken);
    text(decoder.get().decode(bytes, at, at + taken));
    textTaken += taken;
    return taken;
  }

  private void text(String decoded) {
    if (html.isPresent()) {
      html.get().accept(decoded);
    } else {
      text.text(decoded);
    }
  }

  private void endPart() {
    decoder.ifPresent(begun -> text(begun.finish()));
    html.ifPresent(HtmlTokenizer::finish);
    text.end();
    decoder = Optional.empty();
    html = Optional.empty();
    next++;
  }

  /** Where the message came from, by its header; once that is read. */
  public MessageOrigin origin() {
    return origins.origin();
  }

  /** All that was found; the message has ended, or the rest of it is of no interest. */
  public SpamFeatureSet finish() {
    header.finish();
    if (next < parts.size()) {
      endPart();
    }
    return features;
  }
}
