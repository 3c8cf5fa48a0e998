import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.cloud.tools.jib.api.Containerizer;
import com.google.cloud.tools.jib.api.Jib;
import com.google.cloud.tools.jib.api.JibContainer;
import com.google.cloud.tools.jib.api.TarImage;
import com.google.cloud.tools.jib.api.buildplan.AbsoluteUnixPath;
import com.google.cloud.tools.jib.api.buildplan.FileEntriesLayer;
import com.google.cloud.tools.jib.api.buildplan.FilePermissions;
import com.google.cloud.tools.jib.api.buildplan.ImageFormat;
import com.google.cloud.tools.jib.api.buildplan.Port;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * Makes the image for containers, as a file: the build runs it as {@code Image BASE BUILT HERE
 * VERSION TIME TAR}. BASE has Java, a shell and what Debian calls essential; BUILT is the unpacked
 * distribution, HERE this directory.
 */
final class Image {
  private static final AbsoluteUnixPath HOME = AbsoluteUnixPath.get("/opt/staffetta");
  private static final AbsoluteUnixPath DATA = AbsoluteUnixPath.get("/data");
  private static final String COMMAND = "/usr/local/bin/staffetta";

  /** Nobody whom a base knows. */
  private static final String USER = "10001:10001";

  private static final FilePermissions PROGRAM = FilePermissions.fromOctalString("755");

  /** Of each file: two builds of the same sources are the same. */
  private static final Instant UNCHANGED = Instant.ofEpochSecond(1);

  private static final ObjectMapper JSON = new ObjectMapper();

  private Image() {}

  public static void main(String[] arguments) throws Exception {
    String base = arguments[0];
    Path built = Path.of(arguments[1]);
    Path here = Path.of(arguments[2]);
    String version = arguments[3];
    Path tar = Path.of(arguments[5]);
    Path layout = tar.resolveSibling(tar.getFileName() + ".new");

    String name = "staffetta:" + version;
    JibContainer made =
        Jib.from(base)
            .setFormat(ImageFormat.OCI)
            .setCreationTime(Instant.parse(arguments[4]))
            .addFileEntriesLayer(libraries(built, version))
            .addFileEntriesLayer(own(built, here, version))
            .addFileEntriesLayer(data(built))
            .setUser(USER)
            .addVolume(DATA)
            .setWorkingDirectory(DATA)
            .setEntrypoint(COMMAND)
            .setProgramArguments("serve", "--config", DATA + "/staffetta.conf")
            .addEnvironmentVariable("STAFFETTA_DATA", DATA.toString())
            .addEnvironmentVariable("STAFFETTA_CONFIG", DATA + "/staffetta.conf")
            .addEnvironmentVariable(
                "STAFFETTA_START", "docker run, as before, but without 'setup' and what follows it")
            .setExposedPorts(
                IntStream.of(25, 80, 110, 143, 443, 465, 587, 993, 995, 4190)
                    .mapToObj(Port::tcp)
                    .toArray(Port[]::new))
            .containerize(Containerizer.to(TarImage.at(layout).named(name)));
    forOlderEngines(layout, made, name, tar);
    Files.delete(layout);
  }

  /** What seldom changes: one layer, which is fetched once for many versions. */
  private static FileEntriesLayer libraries(Path built, String version) throws IOException {
    return jars("libraries", built, version, false).build();
  }

  private static FileEntriesLayer own(Path built, Path here, String version) throws IOException {
    Path launcher = built.resolve("bin/staffetta");
    FileEntriesLayer.Builder layer = jars("staffetta", built, version, true);
    Path billOfMaterials = built.resolve("staffetta.cdx.json");
    // An offline build has none.
    if (Files.exists(billOfMaterials)) {
      layer.addEntry(billOfMaterials, HOME.resolve(billOfMaterials.getFileName()));
    }
    return layer
        .addEntryRecursive(built.resolve("conf"), HOME.resolve("conf"))
        .addEntryRecursive(built.resolve("licenses"), HOME.resolve("licenses"))
        .addEntry(built.resolve("LICENSE"), HOME.resolve("LICENSE"))
        .addEntry(built.resolve("THIRD-PARTY-NOTICES.md"), HOME.resolve("THIRD-PARTY-NOTICES.md"))
        .addEntry(launcher, HOME.resolve("bin/staffetta"), PROGRAM)
        .addEntry(here.resolve("staffetta"), AbsoluteUnixPath.get(COMMAND), PROGRAM)
        .addEntry(here.resolve("healthy"), HOME.resolve("bin/healthy"), PROGRAM)
        .build();
  }

  private static FileEntriesLayer.Builder jars(
      String name, Path built, String version, boolean areOwn) throws IOException {
    FileEntriesLayer.Builder layer = FileEntriesLayer.builder().setName(name);
    try (Stream<Path> jars = Files.list(built.resolve("lib"))) {
      jars.filter(jar -> jar.toString().endsWith("-" + version + ".jar") == areOwn)
          .sorted()
          .forEach(jar -> layer.addEntry(jar, HOME.resolve("lib").resolve(jar.getFileName())));
    }
    return layer;
  }

  /** An engine that makes the volume gives it the owner that the directory has here. */
  private static FileEntriesLayer data(Path anyDirectory) {
    FilePermissions ownersOnly = FilePermissions.fromOctalString("750");
    return FileEntriesLayer.builder()
        .setName("data")
        .addEntry(anyDirectory, DATA, ownersOnly, UNCHANGED, USER)
        .build();
  }

  /**
   * Adds the list of contents that {@code docker load} asks for where an engine does not keep its
   * images in containerd. It names the same files as the OCI layout.
   */
  private static void forOlderEngines(Path layout, JibContainer made, String name, Path tar)
      throws IOException {
    String manifest = "blobs/sha256/" + made.getDigest().getHash();
    try (TarArchiveInputStream in = new TarArchiveInputStream(Files.newInputStream(layout));
        TarArchiveOutputStream out = new TarArchiveOutputStream(Files.newOutputStream(tar))) {
      out.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
      for (TarArchiveEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        if (entry.getName().equals(manifest)) {
          byte[] text = in.readAllBytes();
          write(out, entry, text);
          byte[] contents = JSON.writeValueAsBytes(List.of(contents(JSON.readTree(text), name)));
          TarArchiveEntry list = new TarArchiveEntry("manifest.json");
          list.setSize(contents.length);
          list.setModTime(entry.getModTime());
          write(out, list, contents);
        } else {
          out.putArchiveEntry(entry);
          in.transferTo(out);
          out.closeArchiveEntry();
        }
      }
    }
  }

  private static void write(TarArchiveOutputStream out, TarArchiveEntry entry, byte[] bytes)
      throws IOException {
    out.putArchiveEntry(entry);
    out.write(bytes);
    out.closeArchiveEntry();
  }

  private static ObjectNode contents(JsonNode manifest, String name) {
    ObjectNode contents = JSON.createObjectNode().put("Config", file(manifest.get("config")));
    contents.putArray("RepoTags").add(name);
    ArrayNode layers = contents.putArray("Layers");
    manifest.get("layers").forEach(layer -> layers.add(file(layer)));
    return contents;
  }

  private static String file(JsonNode described) {
    return "blobs/" + described.get("digest").asText().replace(':', '/');
  }
}
