package dev.staffetta.dependencies;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.hash.Hashing;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The bill of materials and the third-party notices describe the jars that are shipped. */
class BillOfMaterialsIT {
  private static final Path DISTRIBUTION = Path.of("target/staffetta");

  /** The terms, not a link to them: of Apache or Eclipse, or of BSD or MIT after a copyright. */
  private static final Pattern LICENCE_TEXT =
      Pattern.compile(
          "(?is)Grant of Copyright License|Commercial Distribution"
              + "|Copyright.*(Redistribution and use|Permission is hereby granted|Permission to use)");

  private JsonNode components;

  @BeforeEach
  void read() throws IOException {
    components =
        new ObjectMapper()
            .readTree(DISTRIBUTION.resolve("staffetta.cdx.json").toFile())
            .path("components");
  }

  @Test
  void theSbomListsExactlyTheJarsInLib() throws IOException {
    List<String> shipped = new ArrayList<>();
    for (File jar : DISTRIBUTION.resolve("lib").toFile().listFiles()) {
      // This one is the subject of the bill, not a component.
      if (!jar.getName().startsWith("node-")) {
        shipped.add(Hashing.sha256().hashBytes(Files.readAllBytes(jar.toPath())).toString());
      }
    }

    assertThat(
            jars()
                .flatMap(jar -> jar.path("hashes").valueStream())
                .filter(hash -> hash.path("alg").asText().equals("SHA-256"))
                .map(hash -> hash.path("content").asText()))
        .containsExactlyInAnyOrderElementsOf(shipped);
  }

  @Test
  void bundledCodeHasTheNamesThatAdvisoriesUse() {
    assertThat(components.findValuesAsText("purl"))
        .map(purl -> purl.replaceFirst("@\\d.*", ""))
        .contains("pkg:npm/dompurify", "pkg:npm/lit-html", "pkg:maven/io.netty/netty-handler");
    assertThat(components.findValuesAsText("bom-ref")).doesNotHaveDuplicates();
  }

  @Test
  void theNoticesNameExactlyTheGroupsOfTheJars() throws IOException {
    List<String> named =
        Files.readAllLines(DISTRIBUTION.resolve("THIRD-PARTY-NOTICES.md")).stream()
            .filter(line -> line.startsWith("|"))
            .flatMap(row -> Pattern.compile("`([^`]+)`").matcher(row).results())
            .map(group -> group.group(1))
            .toList();

    assertThat(named)
        .hasSameElementsAs(
            jars()
                .map(jar -> jar.path("group").asText().replaceFirst("jackson\\..*", "jackson.*"))
                .filter(group -> !group.equals("dev.staffetta"))
                .toList());
  }

  @Test
  void everyJarAndItsNativeCodeHaveALicenceText() throws IOException {
    List<Path> uncovered = new ArrayList<>();
    for (JsonNode jar : jars().toList()) {
      String name = jar.path("name").asText();
      String group = jar.path("group").asText();
      Path texts = DISTRIBUTION.resolve("licenses").resolve(group).resolve(name);
      Path bundled = texts.resolve("bundled");
      if (!group.equals("dev.staffetta") && !hasLicence(texts, file -> !file.startsWith(bundled))) {
        uncovered.add(texts);
      }
      if (hasNativeCode(name + "-" + jar.path("version").asText())
          && !hasLicence(bundled, file -> true)) {
        uncovered.add(bundled);
      }
    }

    assertThat(uncovered).as("to be added below node/src/licenses").isEmpty();
  }

  private static boolean hasLicence(Path directory, Predicate<Path> counts) throws IOException {
    if (!Files.isDirectory(directory)) {
      return false;
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).filter(counts).toList()) {
        if (LICENCE_TEXT.matcher(Files.readString(file, ISO_8859_1)).find()) {
          return true;
        }
      }
    }
    return false;
  }

  /** Includes the jars with a classifier. */
  private static boolean hasNativeCode(String prefix) throws IOException {
    for (File jar :
        DISTRIBUTION.resolve("lib").toFile().listFiles((lib, name) -> name.startsWith(prefix))) {
      try (ZipFile zip = new ZipFile(jar)) {
        if (zip.stream().anyMatch(entry -> entry.getName().matches(".*\\.(so|dll|dylib|jnilib)"))) {
          return true;
        }
      }
    }
    return false;
  }

  private Stream<JsonNode> jars() {
    return components.valueStream().filter(component -> component.has("hashes"));
  }
}
