package dev.staffetta.store.link;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;

/**
 * A frame on a link: {@code length (4 bytes, of what follows) · code (1) · call (8) · payload},
 * integers big-endian. The code is that of a {@link RaftRequestType} or of one of the two reply
 * types; the call is the requester's own id, which the reply repeats.
 */
record LinkFrame(byte code, long call, ByteString payload) {
  /** The code of a reply, whose payload type depends on the request. */
  static final byte ANSWER = 0;

  /** The code of an error reply, whose payload is the reason in UTF-8. */
  static final byte REFUSAL = -1;

  static final int LENGTH_BYTES = 4;

  /**
   * The greeting that both sides send, the connecting side first: the name and version of this
   * protocol.
   */
  static final byte[] GREETING = "staffetta-raft 3\n".getBytes(StandardCharsets.US_ASCII);

  /** The length of the greeting's prefix that is the same in all versions. */
  static final int NAME_BYTES = "staffetta-raft ".length();

  private static final int HEADER_BYTES = LENGTH_BYTES + 1 + Long.BYTES;

  /** Encodes a frame, copying the payload only once. */
  static ByteBuf encode(ByteBufAllocator allocator, byte code, long call, MessageLite payload) {
    int size = payload.getSerializedSize();
    ByteBuf frame = header(allocator, code, call, size);
    CodedOutputStream out = CodedOutputStream.newInstance(frame.nioBuffer(HEADER_BYTES, size));
    try {
      payload.writeTo(out);
      out.flush();
    } catch (IOException e) {
      frame.release();
      throw new UncheckedIOException(e);
    }
    return frame.writerIndex(HEADER_BYTES + size);
  }

  static ByteBuf greeting(ByteBufAllocator allocator) {
    return allocator.buffer(GREETING.length).writeBytes(GREETING);
  }

  static ByteBuf refusal(ByteBufAllocator allocator, long call, String reason) {
    byte[] text = reason.getBytes(StandardCharsets.UTF_8);
    return header(allocator, REFUSAL, call, text.length).writeBytes(text);
  }

  private static ByteBuf header(ByteBufAllocator allocator, byte code, long call, int size) {
    return allocator
        .directBuffer(HEADER_BYTES + size, HEADER_BYTES + size)
        .writeInt(HEADER_BYTES - LENGTH_BYTES + size)
        .writeByte(code)
        .writeLong(call);
  }

  /** Decodes a frame from the bytes after its length field. */
  static LinkFrame decode(ByteBuf bytes) {
    byte code = bytes.readByte();
    long call = bytes.readLong();
    byte[] payload = new byte[bytes.readableBytes()];
    bytes.readBytes(payload);
    return new LinkFrame(code, call, UnsafeByteOperations.unsafeWrap(payload));
  }
}
