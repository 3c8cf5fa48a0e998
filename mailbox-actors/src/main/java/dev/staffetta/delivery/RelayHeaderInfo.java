package dev.staffetta.delivery;

import dev.staffetta.mime.HeaderFieldReader;
import dev.staffetta.mime.HeaderReader;
import dev.staffetta.ports.SpooledMessage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;

/**
 * The facts from a message's header that are needed before relaying it to another server.
 *
 * @param returnPath bytes of the Return-Path field that it begins with; 0: it has none there
 * @param deliveredTo addresses that it was forwarded from before, lower-case
 * @param splitFor addresses for which it was passed to an old server before, lower-case
 * @param isTlsOptional it has a field {@code TLS-Required: No}, and no other of that name (RFC 8689
 *     3)
 */
record RelayHeaderInfo(
    int returnPath, Set<String> deliveredTo, Set<String> splitFor, boolean isTlsOptional) {
  /** The field by which split delivery detects a loop. */
  static final String SPLIT_FIELD = "X-Split-Delivery";

  /** A header that is longer is looked at so far. */
  private static final int MAX_BYTES = 256 * 1024;

  /** Reads the header of a message. */
  static CompletionStage<RelayHeaderInfo> of(SpooledMessage message, Materializer materializer) {
    HeaderScanner reading = new HeaderScanner();
    Optional<ByteString> inMemory = message.inMemory();
    if (inMemory.isPresent()) {
      reading.offer(inMemory.get());
      return CompletableFuture.completedStage(reading.finish());
    }
    return message
        .bytes()
        .takeWhile(reading::offer, true)
        .runWith(Sink.ignore(), materializer)
        .thenApply(done -> reading.finish());
  }

  RelayHeaderInfo withoutReturnPath() {
    return new RelayHeaderInfo(0, deliveredTo, splitFor, isTlsOptional);
  }

  /** Whether it has a Delivered-To field with this address, which the address sent it on with. */
  boolean wasForwardedBy(String address) {
    return deliveredTo.contains(ascii(address).toLowerCase(Locale.ROOT));
  }

  /** What is not ASCII as RFC 6533 3 writes it: it would keep the message from many servers. */
  static String ascii(String address) {
    return address
        .codePoints()
        .mapToObj(c -> c < 0x80 ? Character.toString(c) : String.format("\\x{%X}", c))
        .collect(Collectors.joining());
  }

  /** A header that is being read, chunk by chunk, by one thread at a time. */
  private static final class HeaderScanner implements HeaderReader.Listener {
    private final HeaderReader reader = new HeaderReader(this);
    private final HeaderFieldReader values = new HeaderFieldReader(this::value);
    private final Set<String> deliveredTo = new HashSet<>();
    private final Set<String> splitFor = new HashSet<>();
    private final List<String> tlsRequired = new ArrayList<>();
    private int size;
    private int returnPath;
    private int fields;
    private boolean isReturnPath;

    /** Whether more is of interest. */
    boolean offer(ByteString chunk) {
      byte[] bytes = chunk.take(MAX_BYTES - size).toArrayUnsafe();
      size += bytes.length;
      reader.offer(bytes, 0, bytes.length);
      return size < MAX_BYTES && !reader.isInBody();
    }

    RelayHeaderInfo finish() {
      reader.finish();
      values.finish();
      return new RelayHeaderInfo(
          returnPath, deliveredTo, splitFor, tlsRequired.equals(List.of("no")));
    }

    private void value(String name, String value) {
      if (name.equals("delivered-to")) {
        // Some servers put the address in angle brackets.
        deliveredTo.add(value.replaceAll("^<|>$", "").toLowerCase(Locale.ROOT));
      } else if (name.equalsIgnoreCase(SPLIT_FIELD)) {
        splitFor.add(value.toLowerCase(Locale.ROOT));
      } else if (name.equals("tls-required")) {
        tlsRequired.add(value.toLowerCase(Locale.ROOT));
      }
    }

    @Override
    public void field(String name, byte[] bytes, int from, int to) {
      fields++;
      isReturnPath = fields == 1 && name.equals("return-path");
      returnPath += isReturnPath ? to - from : 0;
      values.field(name, bytes, from, to);
    }

    @Override
    public void more(byte[] bytes, int from, int to) {
      returnPath += isReturnPath ? to - from : 0;
      values.more(bytes, from, to);
    }
  }
}
