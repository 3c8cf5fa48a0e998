package dev.staffetta.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The JavaScript modules of webmail and the admin console import each other without cycles. */
class PageImportsTest {
  private static final Path ROOT = Path.of("src/main/resources/page");

  /** An import in a JSDoc comment only names a type. */
  private static final Pattern JSDOC = Pattern.compile("/\\*\\*.*?\\*/", Pattern.DOTALL);

  private static final Pattern IMPORT =
      Pattern.compile("\\b(?:from|import)\\s*\\(?\\s*['\"](\\.[^'\"]+)['\"]");

  @Test
  void noModuleImportsItselfDirectlyOrThroughOthers() throws IOException {
    Map<Path, List<Path>> imports = new TreeMap<>();
    try (Stream<Path> files = Files.walk(ROOT)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".js")).toList()) {
        imports.put(ROOT.relativize(file), importsOf(file));
      }
    }
    assertThat(imports.get(Path.of("mail/main.js")))
        .contains(Path.of("mail/list.js"), Path.of("parts/state.js"));
    assertThat(imports.get(Path.of("mail/sanitize.js")))
        .as("dynamic imports count too")
        .contains(Path.of("lib/dompurify/dist/purify.es.js"));

    Set<Path> checked = new HashSet<>();
    imports.keySet().forEach(module -> check(module, imports, new ArrayList<>(), checked));
  }

  private static List<Path> importsOf(Path file) throws IOException {
    return IMPORT
        .matcher(JSDOC.matcher(Files.readString(file)).replaceAll(""))
        .results()
        .map(found -> ROOT.relativize(file.resolveSibling(found.group(1)).normalize()))
        .toList();
  }

  private static void check(
      Path module, Map<Path, List<Path>> imports, List<Path> importers, Set<Path> checked) {
    assertThat(importers).as("a chain of imports that leads to %s", module).doesNotContain(module);
    if (checked.add(module)) {
      importers.add(module);
      imports
          .getOrDefault(module, List.of())
          .forEach(next -> check(next, imports, importers, checked));
      importers.remove(importers.size() - 1);
    }
  }
}
