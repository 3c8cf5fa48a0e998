package dev.staffetta.imap.fetch;

import dev.staffetta.imap.fetch.FetchItem.Partial;
import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.mime.TransferDecoder;
import dev.staffetta.ports.Message;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Selects a section of a message, or a byte range of that section (RFC 9051 6.4.5.1).
 *
 * @param filter lets the fields of a header pass that the section names; empty: it names none
 */
record ShownSection(
    Section section, Optional<Partial> partial, Form form, Optional<Supplier<ByteTransform>> filter)
    implements Shown {
  ShownSection(Section section, Optional<Partial> partial, Form form) {
    this(
        section,
        partial,
        form,
        section.text().hasFields() ? Optional.of(HeaderFilter.of(section)) : Optional.empty());
  }

  /** What the header of a mail has that came some way, in bytes. */
  private static final long HEADER = 2048;

  /** A text of the message itself. */
  static Optional<Shown> ofMessage(Section.Text text) {
    return Optional.of(new ShownSection(Section.of(List.of(), text), Optional.empty(), Form.TEXT));
  }

  /** A part, with its transfer encoding undone. */
  static Optional<Shown> decoded(List<Integer> part, Optional<Partial> partial, Form form) {
    return Optional.of(new ShownSection(Section.of(part, Section.Text.ALL), partial, form));
  }

  @Override
  public boolean needsSummary() {
    return !isWholeMessage();
  }

  @Override
  public boolean isOfHeader() {
    return section.part().isEmpty() && section.text().isOfHeader();
  }

  @Override
  public ShownBytes inHeader(int size) {
    return shown(new Stretch(0, size), filter);
  }

  @Override
  public long expected(long size) {
    return isOfHeader() ? Math.min(size, HEADER) : size;
  }

  /** Whether it is the message itself, of which nothing but its size must be known. */
  private boolean isWholeMessage() {
    return section.part().isEmpty() && section.text() == Section.Text.ALL;
  }

  @Override
  public boolean canBeDecoded(Optional<MessageSummary> summary) {
    return form == Form.TEXT || TransferDecoder.isKnown(encoding(summary));
  }

  @Override
  public Optional<ShownBytes> in(Message message, Optional<MessageSummary> summary) {
    if (isWholeMessage()) {
      return Optional.of(shown(new Stretch(0, message.size()), decoder(Optional.empty())));
    }
    return section.part().isEmpty()
        ? Stretch.of(section.text(), summary.orElseThrow()).map(stretch -> shown(stretch, filter))
        : inPart(summary.orElseThrow().body());
  }

  private Optional<ShownBytes> inPart(BodyPart message) {
    return NamedPart.of(section.part(), message)
        .flatMap(
            named ->
                named.within().isEmpty()
                    ? Stretch.of(section.text(), named.part())
                        .map(stretch -> shown(stretch, transform(named.part())))
                    : encoded(named));
  }

  /** A section of a message that is encoded: all of that is read, and the section made of it. */
  private Optional<ShownBytes> encoded(NamedPart named) {
    Section rest = new Section(named.within(), section.text(), section.fields());
    BodyPart part = named.part();
    return new ShownSection(rest, Optional.empty(), form, filter)
        .inPart(named.decoded())
        .map(
            inner ->
                shown(
                    Stretch.of(Section.Text.ALL, part).orElseThrow(),
                    Optional.of(
                        () ->
                            new WithinEncoded(
                                TransferDecoder.of(part.encoding()),
                                inner.stretch(),
                                inner.transform().map(Supplier::get).orElseGet(ByteTransform::none),
                                form))));
  }

  private ShownBytes shown(Stretch stretch, Optional<Supplier<ByteTransform>> transform) {
    // Where a partial begins is not known before the text is made that it counts in.
    Stretch shown = transform.isPresent() ? stretch : stretch.cut(partial);
    return new ShownBytes(form, shown, transform, partial);
  }

  /** What is done to the bytes of a part before the client sees them. */
  private Optional<Supplier<ByteTransform>> transform(BodyPart part) {
    if (form != Form.TEXT) {
      return decoder(encoding(part));
    }
    boolean isHeader = section.text().isOfHeader();
    boolean isOfMessage = isHeader || section.text() == Section.Text.TEXT;
    return isOfMessage && part.hasEncodedMessage()
        ? Optional.of(
            () ->
                new EncodedMessage(
                    TransferDecoder.of(part.encoding()), isHeader, filter.map(Supplier::get)))
        : filter;
  }

  /**
   * The transfer encoding of a part. What has parts itself has none (RFC 2045 6.4), and neither has
   * the message as a whole.
   */
  private Optional<String> encoding(Optional<MessageSummary> summary) {
    if (isWholeMessage()) {
      return Optional.empty();
    }
    return NamedPart.of(section.part(), summary.orElseThrow().body())
        .flatMap(NamedPart::target)
        .flatMap(ShownSection::encoding);
  }

  private static Optional<String> encoding(BodyPart part) {
    return part.contained() instanceof BodyPart.Parts ? Optional.empty() : part.encoding();
  }

  private Optional<Supplier<ByteTransform>> decoder(Optional<String> encoding) {
    if (form == Form.TEXT || (form == Form.SIZE && TransferDecoder.isIdentity(encoding))) {
      return Optional.empty();
    }
    return Optional.of(() -> new PartDecoder(TransferDecoder.of(encoding)));
  }
}
