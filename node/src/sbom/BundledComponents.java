import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Adds what jars bundle to a CycloneDX bill of materials: npm packages, and shaded Maven artifacts
 * that have kept their metadata. Advisories name those, not the jar around them. The build runs it
 * as {@code BundledComponents BOM CLASSPATH}.
 */
final class BundledComponents {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ArrayNode components;
  private final ArrayNode dependencies;

  private BundledComponents(JsonNode bom) {
    this.components = bom.withArrayProperty("components");
    this.dependencies = bom.withArrayProperty("dependencies");
  }

  public static void main(String[] arguments) throws Exception {
    File file = new File(arguments[0]);
    JsonNode bom = JSON.readTree(file);
    BundledComponents bundled = new BundledComponents(bom);
    for (String entry : arguments[1].split(File.pathSeparator)) {
      if (entry.endsWith(".jar")) {
        bundled.addContentsOf(Path.of(entry));
      }
    }
    JSON.writerWithDefaultPrettyPrinter().writeValue(file, bom);
  }

  private void addContentsOf(Path jar) throws IOException, NoSuchAlgorithmException {
    JsonNode owner = componentOf(jar);
    for (ObjectNode content : contents(jar, owner)) {
      if (content.path("group").equals(owner.path("group"))
          && content.path("name").equals(owner.path("name"))) {
        continue;
      }
      String reference = owner.path("bom-ref").asText() + "|" + content.path("purl").asText();
      components.add(content.put("bom-ref", reference));
      dependencies
          .valueStream()
          .filter(dependency -> dependency.path("ref").equals(owner.path("bom-ref")))
          .forEach(dependency -> dependency.withArrayProperty("dependsOn").add(reference));
    }
  }

  private JsonNode componentOf(Path jar) throws IOException, NoSuchAlgorithmException {
    String hash =
        HexFormat.of()
            .formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar)));
    return components
        .valueStream()
        .filter(component -> component.path("hashes").findValuesAsText("content").contains(hash))
        .findFirst()
        .orElseThrow(() -> new IOException("the bill of materials omits " + jar));
  }

  private static List<ObjectNode> contents(Path jar, JsonNode owner) throws IOException {
    List<ObjectNode> contents = new ArrayList<>();
    if (owner.path("group").asText().equals("org.mvnpm")) {
      ObjectNode script = library("npm", owner.path("name").asText(), owner.path("version").asText());
      contents.add(script.set("licenses", owner.required("licenses")));
    }
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        if (entry.getName().matches("META-INF/maven/.+/pom\\.properties")) {
          Properties pom = new Properties();
          pom.load(zip.getInputStream(entry));
          String group = pom.getProperty("groupId");
          contents.add(
              library("maven/" + group, pom.getProperty("artifactId"), pom.getProperty("version"))
                  .put("group", group));
        }
      }
    }
    return contents;
  }

  private static ObjectNode library(String namespace, String name, String version) {
    return JSON.createObjectNode()
        .put("type", "library")
        .put("name", name)
        .put("version", version)
        .put("purl", "pkg:%s/%s@%s".formatted(namespace, name, version));
  }
}
