package dev.staffetta.imap.fetch;

import dev.staffetta.imap.fetch.FetchItem.Partial;
import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.mime.TransferDecoder;
import dev.staffetta.model.Message;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Selects a section of a message, or a byte range of that section (RFC 9051 6.4.5.1).
 *
 * @param filter lets the fields of a header pass that the section names; empty: it names none
 */
record SectionSelector(
    MessageSection section,
    Optional<Partial> partial,
    FetchDataFormat form,
    Optional<Supplier<ByteTransform>> filter)
    implements FetchContentSelector {
  SectionSelector(MessageSection section, Optional<Partial> partial, FetchDataFormat form) {
    this(
        section,
        partial,
        form,
        section.text().hasFields()
            ? Optional.of(HeaderFieldsFilter.of(section))
            : Optional.empty());
  }

  /** What the header of a mail has that came some way, in bytes. */
  private static final long HEADER = 2048;

  /** A text of the message itself. */
  static Optional<FetchContentSelector> ofMessage(MessageSection.Specifier text) {
    return Optional.of(
        new SectionSelector(
            MessageSection.of(List.of(), text), Optional.empty(), FetchDataFormat.TEXT));
  }

  /** A part, with its transfer encoding undone. */
  static Optional<FetchContentSelector> decoded(
      List<Integer> part, Optional<Partial> partial, FetchDataFormat form) {
    return Optional.of(
        new SectionSelector(MessageSection.of(part, MessageSection.Specifier.ALL), partial, form));
  }

  @Override
  public boolean needsSummary() {
    return !isWholeMessage();
  }

  @Override
  public boolean needsOnlyHeader() {
    return section.part().isEmpty() && section.text().isHeader();
  }

  @Override
  public SelectedContent selectInHeader(int size) {
    return shown(new SectionRange(0, size), filter);
  }

  @Override
  public long estimateSize(long size) {
    return needsOnlyHeader() ? Math.min(size, HEADER) : size;
  }

  /** Whether it is the message itself, of which nothing but its size must be known. */
  private boolean isWholeMessage() {
    return section.part().isEmpty() && section.text() == MessageSection.Specifier.ALL;
  }

  @Override
  public boolean canBeDecoded(Optional<MessageSummary> summary) {
    return form == FetchDataFormat.TEXT || TransferDecoder.isKnown(encoding(summary));
  }

  @Override
  public Optional<SelectedContent> select(Message message, Optional<MessageSummary> summary) {
    if (isWholeMessage()) {
      return Optional.of(shown(new SectionRange(0, message.size()), decoder(Optional.empty())));
    }
    return section.part().isEmpty()
        ? SectionRange.of(section.text(), summary.orElseThrow())
            .map(stretch -> shown(stretch, filter))
        : inPart(summary.orElseThrow().body());
  }

  private Optional<SelectedContent> inPart(BodyPart message) {
    return ResolvedBodyPart.of(section.part(), message)
        .flatMap(
            named ->
                named.within().isEmpty()
                    ? SectionRange.of(section.text(), named.part())
                        .map(stretch -> shown(stretch, transform(named.part())))
                    : encoded(named));
  }

  /** A section of a message that is encoded: all of that is read, and the section made of it. */
  private Optional<SelectedContent> encoded(ResolvedBodyPart named) {
    MessageSection rest = new MessageSection(named.within(), section.text(), section.fields());
    BodyPart part = named.part();
    return new SectionSelector(rest, Optional.empty(), form, filter)
        .inPart(named.decoded())
        .map(
            inner ->
                shown(
                    SectionRange.of(MessageSection.Specifier.ALL, part).orElseThrow(),
                    Optional.of(
                        () ->
                            new EncodedSectionExtractor(
                                TransferDecoder.of(part.encoding()),
                                inner.stretch(),
                                inner.transform().map(Supplier::get).orElseGet(ByteTransform::none),
                                form))));
  }

  private SelectedContent shown(SectionRange stretch, Optional<Supplier<ByteTransform>> transform) {
    // Where a partial begins is not known before the text is made that it counts in.
    SectionRange shown = transform.isPresent() ? stretch : stretch.slice(partial);
    return new SelectedContent(form, shown, transform, partial);
  }

  /** What is done to the bytes of a part before the client sees them. */
  private Optional<Supplier<ByteTransform>> transform(BodyPart part) {
    if (form != FetchDataFormat.TEXT) {
      return decoder(encoding(part));
    }
    boolean isHeader = section.text().isHeader();
    boolean isOfMessage = isHeader || section.text() == MessageSection.Specifier.TEXT;
    return isOfMessage && part.hasEncodedMessage()
        ? Optional.of(
            () ->
                new EncodedMessageExtractor(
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
    return ResolvedBodyPart.of(section.part(), summary.orElseThrow().body())
        .flatMap(ResolvedBodyPart::target)
        .flatMap(SectionSelector::encoding);
  }

  private static Optional<String> encoding(BodyPart part) {
    return part.contained() instanceof BodyPart.Parts ? Optional.empty() : part.encoding();
  }

  private Optional<Supplier<ByteTransform>> decoder(Optional<String> encoding) {
    if (form == FetchDataFormat.TEXT
        || (form == FetchDataFormat.SIZE && TransferDecoder.isIdentity(encoding))) {
      return Optional.empty();
    }
    return Optional.of(() -> new TransferEncodingDecoder(TransferDecoder.of(encoding)));
  }
}
