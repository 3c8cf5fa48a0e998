package dev.staffetta.migrate.source;

import dev.staffetta.migrate.source.MailSource.Item;
import dev.staffetta.migrate.source.MailSource.Listing;
import java.io.IOException;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Finds the POP3 unique-ids that the old server gave the messages of an INBOX. */
public interface UidlStrategy {
  /** Uses the UIDLs that the source has stored, or else the format of the detected server. */
  UidlStrategy DETECT =
      listing ->
          listing.defaultUidl().isEmpty()
              ? listing.items()
              : format(listing.defaultUidl().get()).assign(listing);

  UidlStrategy NONE = listing -> withUidls(listing, item -> Optional.empty());

  /** The listing's items with their unique-ids. */
  List<Item> assign(Listing listing) throws IOException;

  /** Uses the UIDLs that the source has stored, or else the given format. */
  static UidlStrategy format(UidlFormat format) {
    return listing ->
        withUidls(listing, item -> item.original().uidl().or(() -> format.uidlOf(item)));
  }

  /** Uses the {@code X-UIDL} header field where a message has one, or else {@link #DETECT}. */
  static UidlStrategy headerField() {
    return listing -> {
      Map<String, String> found = new HashMap<>();
      HeaderCapture.readAll(
          listing,
          (item, header) -> header.uidl().ifPresent(uidl -> found.put(item.location(), uidl)));
      DETECT
          .assign(listing)
          .forEach(
              item ->
                  item.original()
                      .uidl()
                      .ifPresent(uidl -> found.putIfAbsent(item.location(), uidl)));
      return withUidls(listing, item -> Optional.ofNullable(found.get(item.location())));
    };
  }

  /**
   * Asks the old POP3 server. Its order may differ from IMAP's, so messages are matched by their
   * headers, and only those with equal headers by their order.
   */
  static UidlStrategy pop3(RemoteServer server, RemoteLogin login, Consumer<String> notices) {
    return listing -> {
      Map<Long, Deque<String>> byHeader = Pop3Uidls.byHeader(server, login, notices);
      Map<String, String> found = new HashMap<>();
      HeaderCapture.readAll(
          listing,
          (item, header) ->
              Optional.ofNullable(byHeader.get(header.hash()))
                  .map(Deque::poll)
                  .ifPresent(uidl -> found.put(item.location(), uidl)));
      int unmatched = byHeader.values().stream().mapToInt(Deque::size).sum();
      if (unmatched > 0) {
        notices.accept(unmatched + " of the POP3 server's messages are not in the IMAP INBOX");
      }
      return withUidls(listing, item -> Optional.ofNullable(found.get(item.location())));
    };
  }

  private static List<Item> withUidls(Listing listing, Function<Item, Optional<String>> uidl) {
    return listing.items().stream()
        .map(item -> item.with(item.original().withUidl(uidl.apply(item))))
        .toList();
  }
}
