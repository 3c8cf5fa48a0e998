package dev.staffetta.ports.groupware.records;

import com.google.common.collect.Lists;
import dev.staffetta.async.Stages;
import dev.staffetta.ports.groupware.GroupwareLimits;
import dev.staffetta.ports.groupware.GroupwareStore;
import dev.staffetta.ports.groupware.Slice;
import dev.staffetta.ports.groupware.StoredObject;
import dev.staffetta.ports.groupware.records.proto.ObjectRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/** Adds the bodies to found objects. */
record BodyReader(RecordReader reader) {

  private static final int MAX_ATTEMPTS = 20;

  /** Shortens the slice to what fits a page. */
  CompletionStage<Slice<StoredObject>> read(
      Slice<ObjectFinder.Match> found, GroupwareStore.Room room) {
    List<ObjectRecord> all = Lists.transform(found.items(), ObjectFinder.Match::object);
    int count = RecordReader.countFitting(all);
    Optional<String> next =
        count < all.size() ? Optional.of(found.items().get(count - 1).cursor()) : found.next();
    LongSummaryStatistics sizes =
        all.stream()
            .limit(count)
            .mapToLong(object -> object.getBody().getSize())
            .summaryStatistics();
    return room.reserve(
            count == 0 ? 0 : 2 * sizes.getSum() + GroupwareLimits.memoryToParse(sizes.getMax()))
        .thenCompose(reserved -> read(all.subList(0, count), MAX_ATTEMPTS))
        .thenApply(objects -> new Slice<>(objects, next));
  }

  private CompletionStage<List<StoredObject>> read(List<ObjectRecord> objects, int attempts) {
    List<StoredObject> read = new ArrayList<>();
    return reader
        .bodies(Lists.transform(objects, ObjectRecord::getBody))
        .thenApply(List::iterator)
        .thenCompose(
            bodies ->
                Stages.each(
                    objects,
                    object -> {
                      Optional<ByteString> body = bodies.next();
                      if (body.isEmpty()) {
                        return readReplaced(object, attempts - 1).thenAccept(read::addAll);
                      }
                      read.add(new StoredObject(RecordCodec.info(object), body.get()));
                      return Stages.done();
                    }))
        .thenApply(done -> read);
  }

  /** A write has replaced or deleted the object since its record was read. */
  private CompletionStage<List<StoredObject>> readReplaced(ObjectRecord old, int attempts) {
    if (attempts == 0) {
      throw TransactionRunner.busy();
    }
    return reader
        .get(RecordKeys.object(old))
        .thenApply(
            value -> value.map(RecordCodec::object).filter(now -> now.getId() == old.getId()))
        .thenCompose(current -> read(current.stream().toList(), attempts));
  }
}
