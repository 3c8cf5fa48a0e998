package dev.staffetta.web.page;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * The static files of webmail and the admin console, and the libraries they use, read and
 * compressed once.
 *
 * <p>All are served below a path that contains a hash of them all, so browsers can cache them
 * forever and no URL ever changes its content. Modules refer to each other by relative paths, which
 * work below any hash.
 */
public final class StaticAssets extends AllDirectives {
  private static final String FOLDER = "page";

  /** The files taken from each library artifact; they are served as {@code lib/ARTIFACT/FILE}. */
  private static final Map<String, List<String>> LIBRARIES =
      Map.of(
          "lit-html",
          List.of(
              "lit-html.js",
              "directive.js",
              "directive-helpers.js",
              "directives/guard.js",
              "directives/live.js",
              "directives/repeat.js"),
          "dompurify",
          List.of("dist/purify.es.mjs"));

  /** Matches the marker in a page that names the folders whose modules it will load. */
  private static final Pattern MODULES_MARKER = Pattern.compile("<!-- modules of ([a-z /-]+) -->");

  /**
   * Matches JavaScript comments. Our modules have no string or regular expression that looks like
   * the start of a comment.
   */
  private static final Pattern COMMENT =
      Pattern.compile("/\\*\\*\\s.*?\\*/|^ *// [^\n]*", Pattern.DOTALL | Pattern.MULTILINE);

  private static final String CACHE_IMMUTABLE = "public, max-age=31536000, immutable";
  private static final String CACHE_REVALIDATE = "no-cache";

  private final Map<String, StaticAsset> files;
  private final String hash;

  private StaticAssets(SortedMap<String, byte[]> contents) {
    this.hash = hash(contents);
    this.files =
        contents.entrySet().stream()
            .collect(
                Collectors.toUnmodifiableMap(
                    Map.Entry::getKey,
                    file ->
                        StaticAsset.of(
                            file.getKey(),
                            file.getKey().endsWith(".html")
                                ? page(file.getValue(), contents)
                                : file.getValue())));
  }

  /** The assets of this build, loaded on first use. */
  public static StaticAssets ofThisBuild() {
    return LazyHolder.FILES;
  }

  private static final class LazyHolder {
    static final StaticAssets FILES = load();
  }

  private static StaticAssets load() {
    SortedMap<String, byte[]> contents = new TreeMap<>();
    try {
      readOwn(contents);
      for (Map.Entry<String, List<String>> library : LIBRARIES.entrySet()) {
        readLibrary(library.getKey(), library.getValue(), contents);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the pages' files cannot be read", e);
    }
    return new StaticAssets(contents);
  }

  /** Reads our own files from a directory, or from the jar when the product is packaged. */
  private static void readOwn(SortedMap<String, byte[]> contents) throws IOException {
    // Look up a file rather than the folder, since other jars may have a folder of this name.
    URL knownFile = resource(FOLDER + "/mail.html");
    try {
      if (knownFile.openConnection() instanceof JarURLConnection jar) {
        try (FileSystem packed = FileSystems.newFileSystem(Path.of(jar.getJarFileURL().toURI()))) {
          readFolder(packed.getPath(FOLDER), contents);
        }
      } else {
        readFolder(Path.of(knownFile.toURI()).getParent(), contents);
      }
    } catch (URISyntaxException e) {
      throw new IOException("no file can be found at " + knownFile, e);
    }
  }

  private static void readFolder(Path folder, SortedMap<String, byte[]> contents)
      throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        String name = folder.relativize(file).toString().replace('\\', '/');
        byte[] bytes = Files.readAllBytes(file);
        contents.put(name, name.endsWith(".js") ? withoutComments(bytes) : bytes);
      }
    }
  }

  /** Comments are a quarter of a compressed module. Line numbers stay as they are in the source. */
  private static byte[] withoutComments(byte[] module) {
    return COMMENT
        .matcher(new String(module, StandardCharsets.UTF_8))
        .replaceAll(comment -> comment.group().replaceAll("[^\n]", ""))
        .getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Reads a library's files from its mvnpm artifact, where they are in a folder named after the
   * version.
   */
  private static void readLibrary(
      String artifact, List<String> names, SortedMap<String, byte[]> contents) throws IOException {
    Properties pomProperties = new Properties();
    try (InputStream in =
        resource("META-INF/maven/org.mvnpm/" + artifact + "/pom.properties").openStream()) {
      pomProperties.load(in);
    }
    String folder =
        "META-INF/resources/_static/" + artifact + "/" + pomProperties.getProperty("version") + "/";
    for (String name : names) {
      try (InputStream in = resource(folder + name).openStream()) {
        contents.put(
            "lib/" + artifact + "/" + name.replaceFirst("\\.mjs$", ".js"), in.readAllBytes());
      }
    }
  }

  private static URL resource(String name) throws IOException {
    return Optional.ofNullable(StaticAssets.class.getClassLoader().getResource(name))
        .orElseThrow(() -> new IOException("there is no " + name + " on the class path"));
  }

  private static String hash(SortedMap<String, byte[]> contents) {
    Hasher hasher = Hashing.sha256().newHasher();
    contents.forEach(
        (name, bytes) ->
            hasher.putString(name, StandardCharsets.UTF_8).putInt(bytes.length).putBytes(bytes));
    return hasher.hash().toString().substring(0, 16);
  }

  /**
   * Inserts the assets' path into a page, and adds preload links so that its modules load in
   * parallel.
   */
  private byte[] page(byte[] template, SortedMap<String, byte[]> contents) {
    String located = new String(template, StandardCharsets.UTF_8).replace("{files}", path());
    return MODULES_MARKER
        .matcher(located)
        .replaceAll(
            named ->
                Stream.of(named.group(1).split(" "))
                    .flatMap(folder -> modules(folder + "/", contents))
                    .map(
                        name -> "<link rel=\"modulepreload\" href=\"" + path() + "/" + name + "\">")
                    .collect(Collectors.joining("\n")))
        .getBytes(StandardCharsets.UTF_8);
  }

  private static Stream<String> modules(String folder, SortedMap<String, byte[]> contents) {
    return contents.keySet().stream()
        .filter(name -> name.startsWith(folder) && name.endsWith(".js"))
        .filter(name -> name.indexOf('/', folder.length()) < 0);
  }

  private String path() {
    return "/" + FOLDER + "/" + hash;
  }

  /**
   * Serves a page at {@code /}, and all assets below {@code /page}.
   *
   * @param name the page's file name
   * @param nodes the origins that the page may fail over to, such as {@code
   *     https://mail2.example.com}
   */
  public Route route(String name, Supplier<CompletionStage<List<String>>> nodes) {
    return concat(
        pathSingleSlash(() -> page(name, nodes)),
        pathPrefix(
            FOLDER,
            () ->
                pathPrefix(
                    PathMatchers.segment(),
                    version ->
                        path(PathMatchers.remaining(), part -> get(() -> asset(version, part))))));
  }

  /** Only the page of {@link #route}, at any path. */
  public Route page(String name, Supplier<CompletionStage<List<String>>> nodes) {
    StaticAsset page = files.get(name);
    return get(
        () ->
            onSuccess(
                nodes.get(),
                origins ->
                    extractRequest(
                        request ->
                            complete(
                                page.withNodeOrigins(origins)
                                    .response(request, CACHE_REVALIDATE)))));
  }

  /**
   * Serves one asset. During an upgrade, a page of another version may ask; it gets this version's
   * file, which it must revalidate.
   */
  private Route asset(String version, String name) {
    String cacheControl = version.equals(hash) ? CACHE_IMMUTABLE : CACHE_REVALIDATE;
    return extractRequest(
        request ->
            complete(
                Optional.ofNullable(files.get(name))
                    .map(file -> file.response(request, cacheControl))
                    .orElseGet(StaticAssets::noSuchFile)));
  }

  private static HttpResponse noSuchFile() {
    return HttpResponse.create()
        .withStatus(StatusCodes.NOT_FOUND)
        .withEntity("there is no such file\n");
  }
}
