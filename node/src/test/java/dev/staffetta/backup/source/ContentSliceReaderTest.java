package dev.staffetta.backup.source;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import dev.staffetta.backup.format.Protos;
import dev.staffetta.backup.proto.ContentSlice;
import dev.staffetta.backup.proto.SliceData;
import dev.staffetta.client.RealisticMail;
import dev.staffetta.config.SettingsLoader;
import dev.staffetta.config.StoreSettings;
import dev.staffetta.core.mime.MessageParser;
import dev.staffetta.core.model.ContentId;
import dev.staffetta.store.Store;
import dev.staffetta.store.content.RestoredContent;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.store.proto.CompressedValue;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads present, missing and damaged messages from the real store. */
class ContentSliceReaderTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDamagedMessageIsDistinguishedFromADeletedOneAndOthersStayReadable(
      boolean acceptsChunks, @TempDir Path directory) throws Exception {
    StoreSettings settings = SettingsLoader.parse("staffetta.store.partitions = 1").store();
    try (Store store = Store.at(directory, settings, ForkJoinPool.commonPool()).open()) {
      Random random = new Random(1);
      byte[] text = RealisticMail.message(random, 3_000);
      ContentSlice small = write(store, text);
      ContentSlice large = write(store, RealisticMail.message(random, 200_000));
      Path volume;
      try (Stream<Path> files = Files.walk(directory)) {
        volume = files.filter(file -> file.getParent().endsWith("volumes")).findAny().orElseThrow();
      }
      byte[] bytes = Files.readAllBytes(volume);
      bytes[50_000] ^= 1;
      Files.write(volume, bytes, StandardOpenOption.WRITE);

      ContentSliceReader reader = new ContentSliceReader(store, 0, acceptsChunks);

      assertThat(reader.read(large).getState()).isEqualTo(SliceData.State.DAMAGED);
      SliceData read = reader.read(small);
      assertThat(
              acceptsChunks
                  ? Zstd.decompress(read.getChunks(0).getPayload().toByteArray(), text.length)
                  : read.getData().toByteArray())
          .isEqualTo(text);
      // A part of a chunk cannot be sent in its stored form.
      assertThat(reader.read(small.toBuilder().setLength(100).build()).getData().toByteArray())
          .isEqualTo(Arrays.copyOf(text, 100));
      assertThat(
              reader
                  .read(small.toBuilder().setId(Protos.key(ContentId.random())).build())
                  .getState())
          .isEqualTo(SliceData.State.DELETED);
    }
  }

  @Test
  void aChunkWhoseRecordIsIntactButWhoseBytesAreWrongIsNotCopied(@TempDir Path directory)
      throws Exception {
    StoreSettings settings = SettingsLoader.parse("staffetta.store.partitions = 1").store();
    try (Store store = Store.at(directory, settings, ForkJoinPool.commonPool()).open()) {
      ContentSlice slice = write(store, RealisticMail.message(new Random(1), 3_000));
      byte[] key = StoreKeys.chunk(Protos.contentId(slice.getId()), 0);
      CompressedValue right = store.storedChunk(0, key).orElseThrow();
      CompressedValue wrong = right.toBuilder().setCrc(~right.getCrc()).build();
      Blocking.await(store.write(0, WriteBatch.builder().putCompressed(key, wrong).build()));

      assertThat(new ContentSliceReader(store, 0, true).read(slice).getState())
          .isEqualTo(SliceData.State.DAMAGED);
    }
  }

  private static ContentSlice write(Store store, byte[] message) {
    ContentId id = ContentId.random();
    RestoredContent content =
        new RestoredContent(id, MessageParser.parse(ByteString.fromArray(message)).toBytes());
    WriteBatch.Builder batch = WriteBatch.builder();
    content.append(batch, ByteBuffer.wrap(message));
    content.finish(batch);
    Blocking.await(store.write(0, batch.build()));
    return ContentSlice.newBuilder().setId(Protos.key(id)).setLength(message.length).build();
  }
}
