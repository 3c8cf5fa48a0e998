package dev.staffetta.account;

import com.google.common.cache.CacheBuilder;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.ports.DirectoryListing;
import dev.staffetta.ports.groupware.Rooms;
import dev.staffetta.ports.groupware.Scheduling.Room;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;

/** Lists a domain's rooms, reading its accounts at most once a minute. Thread-safe. */
public final class RoomLister {

  private static final int MAX_ROOMS = 1000;

  /** A domain that is removed and added again has another tenancy. */
  private record Key(String domain, Optional<String> tenancy) {}

  private final DirectoryListing listing;
  private final Function<String, CompletionStage<DomainSettings>> settings;
  private final BulkAccountReader reader;
  private final Materializer materializer;
  private final Map<Key, CompletionStage<List<Room>>> recent =
      CacheBuilder.newBuilder()
          .maximumSize(200)
          .expireAfterWrite(Duration.ofMinutes(1))
          .<Key, CompletionStage<List<Room>>>build()
          .asMap();

  public RoomLister(
      DirectoryListing listing,
      Function<String, CompletionStage<DomainSettings>> settings,
      BulkAccountReader reader,
      Materializer materializer) {
    this.listing = listing;
    this.settings = settings;
    this.reader = reader;
    this.materializer = materializer;
  }

  public CompletionStage<List<Room>> of(String domain) {
    return settings
        .apply(domain)
        .thenCompose(found -> cached(new Key(domain, found.get(DomainSettings.TENANCY))));
  }

  private CompletionStage<List<Room>> cached(Key key) {
    CompletionStage<List<Room>> rooms = recent.computeIfAbsent(key, absent -> scan(key.domain()));
    return rooms.whenComplete(
        (found, failure) -> {
          if (failure != null) {
            recent.remove(key, rooms);
          }
        });
  }

  private CompletionStage<List<Room>> scan(String domain) {
    return DirectoryListing.all(DirectoryListing.Query.ALL.withDomain(domain), listing::accounts)
        .grouped(DirectoryListing.MAX_LIMIT)
        .mapAsync(
            1,
            page ->
                reader
                    .values(page, Rooms.CODEC)
                    .thenApply(isRoom -> page.stream().filter(isRoom::get).toList()))
        .mapConcat(rooms -> rooms)
        .take(MAX_ROOMS)
        .runWith(Sink.<AccountId>seq(), materializer)
        .thenCompose(
            rooms ->
                reader
                    .names(rooms)
                    .thenApply(
                        names ->
                            rooms.stream()
                                .map(room -> new Room(room.mailAddress(), names.get(room)))
                                .toList()));
  }
}
