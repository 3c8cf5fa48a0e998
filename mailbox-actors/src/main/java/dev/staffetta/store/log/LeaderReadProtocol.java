package dev.staffetta.store.log;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StaleLayoutException;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.store.proto.KeyAnswer;
import dev.staffetta.store.proto.KeyQuery;
import dev.staffetta.store.volume.OwnKeysReader;
import dev.staffetta.store.volume.ReplicaStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import org.apache.ratis.protocol.Message;

/** The requests and replies for reading the values of keys at the leader. */
public final class LeaderReadProtocol {
  /** The size limit of a reply, which fits into a link frame with room to spare. */
  private static final int MAX_ANSWER_BYTES = WriteBatch.MAX_BYTES;

  private LeaderReadProtocol() {}

  /**
   * Builds a request for the values of keys.
   *
   * @param partitions the partition count known to the sender, or 0 if it knows of no split
   */
  public static Message question(List<byte[]> keys, int partitions) {
    KeyQuery.Builder query = KeyQuery.newBuilder().setPartitions(partitions);
    keys.forEach(key -> query.addKeys(UnsafeByteOperations.unsafeWrap(key)));
    return message(query.build().toByteArray());
  }

  /** Builds a request for the first key that begins with each prefix. */
  public static Message firstKeys(List<byte[]> prefixes, int partitions) {
    KeyQuery.Builder query = KeyQuery.newBuilder().setPartitions(partitions);
    prefixes.forEach(prefix -> query.addPrefixes(UnsafeByteOperations.unsafeWrap(prefix)));
    return message(query.build().toByteArray());
  }

  /** Builds a request for the first pairs of a range. */
  public static Message scan(KeyRange range, int limit, int partitions) {
    KeyQuery.Scan.Builder scan =
        KeyQuery.Scan.newBuilder()
            .setFrom(UnsafeByteOperations.unsafeWrap(range.from()))
            .setTo(UnsafeByteOperations.unsafeWrap(range.to()))
            .setLimit(limit);
    return message(
        KeyQuery.newBuilder().setPartitions(partitions).setScan(scan).build().toByteArray());
  }

  /** Decodes the reply to a {@link #scan}. */
  public static List<KeyValueScan.Pair> pairs(Message answer) {
    List<Optional<byte[]>> values = values(answer);
    return IntStream.range(0, values.size() / 2)
        .mapToObj(
            i ->
                new KeyValueScan.Pair(
                    values.get(2 * i).orElseThrow(), values.get(2 * i + 1).orElseThrow()))
        .toList();
  }

  /**
   * Answers a request from a replica, on an executor that may block. An empty request gets an empty
   * reply.
   */
  static CompletableFuture<Message> answer(
      Message request, ReplicaStore replica, Executor readExecutor) {
    if (request.getContent().isEmpty()) {
      return CompletableFuture.completedFuture(Message.EMPTY);
    }
    try {
      return CompletableFuture.supplyAsync(() -> answer(request, replica), readExecutor);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static Message answer(Message request, ReplicaStore replica) {
    KeyQuery query;
    try {
      query = KeyQuery.parseFrom(request.getContent().asReadOnlyByteBuffer());
    } catch (InvalidProtocolBufferException e) {
      throw new StoreException("malformed key read request", e);
    }
    KeyAnswer answer =
        query.getPartitions() < replica.epoch()
            ? KeyAnswer.getDefaultInstance()
            : answer(query, new OwnKeysReader(replica));
    // Check the epoch again, since a split may have been applied during the read.
    int epoch = replica.epoch();
    return message(
        (query.getPartitions() < epoch
                ? KeyAnswer.newBuilder().setPartitions(epoch).build()
                : answer)
            .toByteArray());
  }

  private static KeyAnswer answer(KeyQuery query, ReplicaReader replica) {
    KeyAnswer.Builder answer = KeyAnswer.newBuilder();
    long bytes = 0;
    for (ByteString key : query.getKeysList()) {
      KeyAnswer.Value.Builder value = KeyAnswer.Value.newBuilder();
      Optional<byte[]> found = replica.get(key.toByteArray());
      found.ifPresent(v -> value.setValue(UnsafeByteOperations.unsafeWrap(v)));
      bytes += found.map(v -> v.length).orElse(0);
      requireWithinLimit(bytes);
      answer.addValues(value);
    }
    for (ByteString prefix : query.getPrefixesList()) {
      KeyAnswer.Value.Builder value = answer.addValuesBuilder();
      replica
          .firstKey(prefix.toByteArray())
          .ifPresent(key -> value.setValue(UnsafeByteOperations.unsafeWrap(key)));
    }
    if (query.hasScan()) {
      answerScan(query.getScan(), replica, answer);
    }
    return answer.build();
  }

  private static void answerScan(
      KeyQuery.Scan query, ReplicaReader replica, KeyAnswer.Builder answer) {
    long bytes = 0;
    try (KeyValueScan scan =
        replica.scan(new KeyRange(query.getFrom().toByteArray(), query.getTo().toByteArray()))) {
      for (int n = 0; n < query.getLimit() && scan.hasNext(); n++) {
        KeyValueScan.Pair pair = scan.next();
        for (byte[] part : List.of(pair.key(), pair.value())) {
          bytes += part.length;
          requireWithinLimit(bytes);
          answer.addValues(
              KeyAnswer.Value.newBuilder().setValue(UnsafeByteOperations.unsafeWrap(part)));
        }
      }
    }
  }

  private static void requireWithinLimit(long bytes) {
    if (bytes > MAX_ANSWER_BYTES) {
      throw new StoreException("more than " + MAX_ANSWER_BYTES + " bytes were asked for at once");
    }
  }

  public static List<Optional<byte[]>> values(Message answer) {
    try {
      KeyAnswer parsed = KeyAnswer.parseFrom(answer.getContent().asReadOnlyByteBuffer());
      if (parsed.getPartitions() > 0) {
        throw new StaleLayoutException(parsed.getPartitions());
      }
      List<Optional<byte[]>> values = new ArrayList<>();
      for (KeyAnswer.Value value : parsed.getValuesList()) {
        values.add(
            value.hasValue() ? Optional.of(value.getValue().toByteArray()) : Optional.empty());
      }
      return values;
    } catch (InvalidProtocolBufferException e) {
      throw new StoreException("a leader's answer cannot be read", e);
    }
  }

  private static Message message(byte[] bytes) {
    return Message.valueOf(
        org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations.unsafeWrap(bytes));
  }
}
