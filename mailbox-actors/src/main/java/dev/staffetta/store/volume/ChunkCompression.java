package dev.staffetta.store.volume;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import com.github.luben.zstd.util.Native;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Compresses chunks with Zstandard. Thread-safe. */
public final class ChunkCompression {
  /** The fastest level that still has an entropy coder, which takes a quarter off Base64. */
  private static final int LEVEL = 1;

  // Contexts are costly to create. There are as many as were ever used at the same time.
  private static final Queue<ZstdCompressCtx> COMPRESSORS = new ConcurrentLinkedQueue<>();
  private static final Queue<ZstdDecompressCtx> DECOMPRESSORS = new ConcurrentLinkedQueue<>();

  private ChunkCompression() {}

  /**
   * Loads the native library.
   *
   * @param directory to unpack it in, since the temporary directory may be mounted noexec
   */
  public static void load(Path directory) throws IOException {
    try {
      if (!Native.isLoaded()) {
        Native.load(Files.createDirectories(directory).toFile());
      }
    } catch (LinkageError e) {
      throw new IOException(
          "cannot load the Zstandard library from "
              + directory
              + ": "
              + String.valueOf(e.getMessage()).lines().findFirst().orElse(""),
          e);
    }
  }

  /** The space that {@link #compress} may need. */
  static int maxCompressedBytes(int plainBytes) {
    return Math.toIntExact(Zstd.compressBound(plainBytes));
  }

  /** The bytes between two indexes: compressed, or a plain copy if that gains nothing. */
  public static byte[] compressIfShorter(byte[] plain, int from, int to) {
    byte[] target = new byte[maxCompressedBytes(to - from)];
    int length = compress(plain, from, to, target, 0);
    return length < to - from ? Arrays.copyOf(target, length) : Arrays.copyOfRange(plain, from, to);
  }

  /** Returns the number of bytes written to {@code target}. */
  static int compress(byte[] plain, int from, int to, byte[] target, int offset) {
    ZstdCompressCtx context =
        Optional.ofNullable(COMPRESSORS.poll())
            .orElseGet(() -> new ZstdCompressCtx().setLevel(LEVEL));
    try {
      return context.compressByteArray(
          target, offset, target.length - offset, plain, from, to - from);
    } finally {
      COMPRESSORS.add(context);
    }
  }

  /** Empty if the bytes are not a compressed value of that length. */
  static Optional<byte[]> decompress(byte[] source, int from, int to, int plainBytes) {
    ZstdDecompressCtx context =
        Optional.ofNullable(DECOMPRESSORS.poll()).orElseGet(ZstdDecompressCtx::new);
    try {
      byte[] plain = new byte[plainBytes];
      int length = context.decompressByteArray(plain, 0, plainBytes, source, from, to - from);
      return length == plainBytes ? Optional.of(plain) : Optional.empty();
    } catch (ZstdException e) {
      return Optional.empty();
    } finally {
      DECOMPRESSORS.add(context);
    }
  }
}
