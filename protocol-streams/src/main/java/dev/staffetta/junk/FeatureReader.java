package dev.staffetta.junk;

import dev.staffetta.junk.Feature.Kind;
import dev.staffetta.mime.Address;
import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.EncodedWords;
import dev.staffetta.mime.FieldReader;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.mime.TextDecoder;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.pekko.util.ByteString;

/**
 * Extracts features from a streamed message: from its visible text, its sender and the form of its
 * header.
 *
 * <p>Examines the first {@link #MOST_TEXT} bytes of text as transmitted. Besides the features it
 * buffers only the start of one word, one tag and one header field. Not thread-safe; one instance
 * per message.
 */
public final class FeatureReader {
  /** A mail of so much text is a book; one that hides its text behind so much is known by that. */
  static final int MOST_TEXT = 512 * 1024;

  private final Features features = new Features();
  private final OriginReader origins = new OriginReader();
  private final FieldReader header;
  private final long headerSize;
  private final TextFeatures text = new TextFeatures(features);

  private final List<BodyPart> parts;

  /** Index of the part that comes next, or has begun. */
  private int next;

  private Optional<TextDecoder> decoder = Optional.empty();
  private Optional<HtmlReader> html = Optional.empty();

  /** Of the next byte. */
  private long position;

  private int textTaken;

  /** A reader for a message that is kept here: its header tells where it came from. */
  public FeatureReader(MessageSummary message) {
    this(message, Optional.empty());
  }

  /** A reader for a message whose header does not tell where it came from. */
  public FeatureReader(MessageSummary message, Origin origin) {
    this(message, Optional.of(origin));
  }

  private FeatureReader(MessageSummary message, Optional<Origin> known) {
    HeaderFeatures fields = new HeaderFeatures(features);
    this.header =
        new FieldReader(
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
    this.parts = ShownParts.of(message.body());
    known.ifPresent(this::origin);
    for (Address author : message.envelope().from()) {
      author.host().ifPresent(host -> sender(author, host));
      author.name().ifPresent(name -> fields.words(Kind.NAME, "", EncodedWords.decode(name)));
    }
    form(message.body());
  }

  private void origin(Origin origin) {
    origin.client().ifPresent(this::networks);
    new TreeSet<>(origin.verifiedDomains())
        .forEach(domain -> features.add(Feature.of(Kind.VERIFIED, domain)));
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
      features.add(new Feature(Kind.NETWORK, network.toString()));
    }
  }

  private void sender(Address author, String host) {
    features.add(Feature.of(Kind.SENDER, author.mailbox().orElse("") + "@" + host));
    features.add(Feature.of(Kind.SENDER, host));
  }

  /** What it consists of; nests no deeper than the parser of messages lets it. */
  private void form(BodyPart part) {
    features.add(Feature.of(Kind.FORM, part.type().type() + "/" + part.type().subtype()));
    part.type()
        .parameter("charset")
        .ifPresent(charset -> features.add(Feature.of(Kind.FORM, "charset " + charset)));
    if (!features.isFull()) {
      part.parts().forEach(this::form);
    }
  }

  /** Whether what follows may tell anything new; if not, it need not be read. */
  public boolean wantsMore() {
    return position < headerSize
        || (next < parts.size() && textTaken < MOST_TEXT && !features.isFull());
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
      html = part.type().is("text", "html") ? Optional.of(new HtmlReader(text)) : Optional.empty();
    }
    int taken = (int) Math.min(Math.min(bytes.length - at, end - position), MOST_TEXT - textTaken);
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
    html.ifPresent(HtmlReader::finish);
    text.end();
    decoder = Optional.empty();
    html = Optional.empty();
    next++;
  }

  /** Where the message came from, by its header; once that is read. */
  public Origin origin() {
    return origins.origin();
  }

  /** All that was found; the message has ended, or the rest of it is of no interest. */
  public Features finish() {
    header.finish();
    if (next < parts.size()) {
      endPart();
    }
    return features;
  }
}
