package dev.staffetta.store.volume;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import com.github.luben.zstd.util.Native;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** Compresses chunks with Zstandard. Thread-safe. */
public final class ChunkCompression {
  /** The fastest level that still has an entropy coder, which takes a quarter off Base64. */
  private static final int COMPRESSION_LEVEL = 1;

  // Pooled, because contexts are costly to create. The pool grows to the peak number in concurrent
  // use.
  private static final Queue<ZstdCompressCtx> COMPRESSORS = new ConcurrentLinkedQueue<>();
  private static final Queue<ZstdDecompressCtx> DECOMPRESSORS = new ConcurrentLinkedQueue<>();

  private ChunkCompression() {}

  /**
   * Loads the native library.
   *
   * @param directory to unpack it in; if that is mounted noexec or is read-only, others are tried
   */
  public static synchronized void load(Path directory) throws IOException {
    List<Path> candidates = new ArrayList<>(List.of(directory));
    Stream.of(
            System.getProperty("java.io.tmpdir"),
            System.getenv("XDG_RUNTIME_DIR"),
            System.getProperty("user.home"),
            "/var/tmp",
            "/dev/shm",
            System.getProperty("user.dir"))
        .filter(Objects::nonNull)
        .map(Path::of)
        .filter(other -> !other.equals(directory) && Files.isDirectory(other))
        .forEach(candidates::add);
    List<String> failures = new ArrayList<>();
    for (Path candidate : candidates) {
      try {
        if (!Native.isLoaded()) {
          Native.load(Files.createDirectories(candidate).toFile());
        }
        return;
      } catch (LinkageError | IOException e) {
        failures.add(String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
      }
    }
    throw new IOException(
        ("cannot load the Zstandard library from any of %s (%s); name a writable directory that is"
                + " not mounted noexec with STAFFETTA_JAVA_OPTIONS=-Djava.io.tmpdir=DIR")
            .formatted(candidates, failures.get(0)));
  }

  /** The space that {@link #compress} may need. */
  static int maxCompressedBytes(int plainBytes) {
    return Math.toIntExact(Zstd.compressBound(plainBytes));
  }

  /** Returns a range of bytes compressed, or a plain copy if compression gains nothing. */
  public static byte[] compressIfShorter(byte[] plain, int from, int to) {
    byte[] target = new byte[maxCompressedBytes(to - from)];
    int length = compress(plain, from, to, target, 0);
    return length < to - from ? Arrays.copyOf(target, length) : Arrays.copyOfRange(plain, from, to);
  }

  /** Compresses a range of bytes, and returns the number of bytes written to {@code target}. */
  static int compress(byte[] plain, int from, int to, byte[] target, int offset) {
    ZstdCompressCtx context =
        Optional.ofNullable(COMPRESSORS.poll())
            .orElseGet(() -> new ZstdCompressCtx().setLevel(COMPRESSION_LEVEL));
    try {
      return context.compressByteArray(
          target, offset, target.length - offset, plain, from, to - from);
    } finally {
      COMPRESSORS.add(context);
    }
  }

  /**
   * Decompresses a range of bytes; empty if they are not a compressed value of the given length.
   */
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
