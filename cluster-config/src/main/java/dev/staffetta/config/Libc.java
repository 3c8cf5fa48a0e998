package dev.staffetta.config;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * The C library of this process.
 *
 * <p>Check it before loading a native library that was built for glibc. musl loads such a library
 * even if symbols are missing, and the first call of one crashes the JVM.
 */
public final class Libc {
  /** Debian's {@code ld-musl-ARCH.so.1} is a link to {@code ARCH-linux-musl/libc.so}. */
  private static final Pattern MUSL =
      Pattern.compile("/ld-musl-\\w+\\.so|/libc\\.musl-\\w+\\.so|[-/]musl/(lib/)?libc\\.so");

  private static final boolean IS_MUSL = isMuslMapped(Path.of("/proc/self/maps"));

  private Libc() {}

  /** Whether this JVM runs on musl, as on Alpine Linux. It is false if musl is merely installed. */
  public static boolean isMusl() {
    return IS_MUSL;
  }

  static boolean isMuslMapped(Path memoryMap) {
    try {
      return MUSL.matcher(Files.readString(memoryMap, StandardCharsets.ISO_8859_1)).find();
    } catch (IOException notLinux) {
      return false;
    }
  }
}
