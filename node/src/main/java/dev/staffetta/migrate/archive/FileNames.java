package dev.staffetta.migrate.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import dev.staffetta.imap.grammar.ModifiedUtf7;
import dev.staffetta.migrate.DataFileInfo;
import java.net.URI;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Turns folder names into file names and back. A file name never leads out of its directory. */
public final class FileNames {
  /** Where an export has per-account data other than mail. */
  public static final String DATA_DIRECTORY = "staffetta.data";

  /** File systems allow 255 bytes, and a suffix is added. */
  private static final int MAX_BYTES = 200;

  private static final Pattern ESCAPED = Pattern.compile("%([0-9A-Fa-f]{2})");

  private FileNames() {}

  /**
   * A Maildir++ directory. As with Dovecot's listescape plugin, a dot in a level is {@code \2e}.
   */
  static String maildir(String folder) {
    return shortened("." + maildirLevels(folder, "."));
  }

  static String maildirLevels(String folder, String separator) {
    return Splitter.on('/')
        .splitToStream(folder)
        .map(level -> ModifiedUtf7.encode(level).replace("\\", "\\5c").replace(".", "\\2e"))
        .map(level -> level.isEmpty() ? "_" : level)
        .collect(Collectors.joining(separator));
  }

  /**
   * The path of an mbox file. Characters that Windows or a shell would misread become {@code %XX}.
   */
  static String mbox(String folder) {
    return Splitter.on('/')
            .splitToStream(folder)
            .map(FileNames::escaped)
            .collect(Collectors.joining("/"))
        + ".mbox";
  }

  static String dataFile(DataFileInfo file) {
    String path = DATA_DIRECTORY + "/" + escaped(file.type());
    return file.rowId().isEmpty() ? path : path + "/" + escaped(file.rowId());
  }

  private static String escaped(String level) {
    StringBuilder name = new StringBuilder();
    // A directory must not take the name of a file.
    boolean isLikeFile =
        level.endsWith(".mbox") || level.equals(Manifest.FILE) || level.equals(DATA_DIRECTORY);
    for (int i = 0; i < level.length(); i++) {
      char c = level.charAt(i);
      boolean isAtEdge = i == 0 || i == level.length() - 1;
      boolean isEscaped =
          c < ' ' || "/\\:*?\"<>|%".indexOf(c) >= 0 || (c == '.' && (isAtEdge || isLikeFile));
      name.append(isEscaped ? "%%%02X".formatted((int) c) : String.valueOf(c));
    }
    return name.isEmpty() ? "_" : shortened(name.toString());
  }

  private static String shortened(String name) {
    if (name.getBytes(UTF_8).length <= MAX_BYTES) {
      return name;
    }
    String start =
        name.substring(0, name.offsetByCodePoints(0, 40)).replaceAll("[&\\\\%].*|\\.$", "");
    return start + "_" + Hashing.sha256().hashString(name, UTF_8).toString().substring(0, 16);
  }

  /** A path below a directory, with UTF-8 names whatever the locale of this process is. */
  static Path resolve(Path directory, String relative) {
    StringBuilder uri = new StringBuilder(directory.toUri().toString().replaceAll("/$", ""));
    for (String name : Splitter.on('/').split(relative)) {
      if (name.isEmpty() || name.equals(".") || name.equals("..")) {
        throw new IllegalArgumentException("'" + relative + "' is not a path below the export");
      }
      uri.append('/').append(HexFormat.of().withPrefix("%").formatHex(name.getBytes(UTF_8)));
    }
    return Path.of(URI.create(uri.toString()));
  }

  /** The bytes of a file's name, which the locale of this process may be unable to decode. */
  public static byte[] bytesOf(Path file) {
    String path = file.toUri().getRawPath().replaceAll("/$", "");
    return ESCAPED
        .matcher(path.substring(path.lastIndexOf('/') + 1))
        .replaceAll(
            hex -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(hex.group(1), 16))))
        .getBytes(ISO_8859_1);
  }
}
