package dev.staffetta.store.content;

import com.google.protobuf.UnsafeByteOperations;
import dev.staffetta.store.proto.CompressedValue;
import dev.staffetta.store.volume.ChunkChecksum;
import dev.staffetta.store.volume.ChunkCompression;
import org.apache.pekko.util.ByteString;

/**
 * A chunk of a content, in the form used between nodes, in the Raft log and in volumes.
 *
 * @param length the uncompressed size in bytes
 * @param crc the CRC-32C of the uncompressed bytes
 * @param payload the compressed bytes, or the uncompressed ones if compression gains nothing
 */
public record CompressedChunk(int length, int crc, ByteString payload) {
  static CompressedChunk of(byte[] plain, int from, int to) {
    return new CompressedChunk(
        to - from,
        ChunkChecksum.of(plain, from, to).crc(),
        ByteString.fromArrayUnsafe(ChunkCompression.compressIfShorter(plain, from, to)));
  }

  static CompressedChunk uncompressed(byte[] plain) {
    return new CompressedChunk(
        plain.length,
        ChunkChecksum.of(plain, 0, plain.length).crc(),
        ByteString.fromArrayUnsafe(plain));
  }

  CompressedValue toProto() {
    return CompressedValue.newBuilder()
        .setLength(length)
        .setCrc(crc)
        .setPayload(UnsafeByteOperations.unsafeWrap(payload.toArrayUnsafe()))
        .build();
  }
}
