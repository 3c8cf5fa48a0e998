package dev.staffetta.nemesis.model;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.io.Resources;
import dev.staffetta.admin.DescribedOperation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How the model uses each admin operation, as the actions and {@code routes.txt} say. */
public final class ModelRoutes {
  private static final ListMultimap<String, String> SECTIONS = readSections();

  private ModelRoutes() {}

  /** The ids of all operations that the model knows. */
  public static List<String> known() {
    return Stream.concat(
            Stream.of(Action.values()).flatMap(action -> action.routes.stream()),
            SECTIONS.values().stream())
        .toList();
  }

  static void sendNeutral(World world, Step step) {
    List<DescribedOperation> routes = routes(world, "[neutral]");
    DescribedOperation route =
        routes.get(
            Math.floorMod(
                Objects.hash(
                    step.variant(), step.user(), step.other(), step.phase(), step.actor().name()),
                routes.size()));
    List<String> bodies = route.bodies(world.other(step).address);
    World.send(
        world.admin(step).client(),
        request(route, world.user(step)),
        bodies.get(step.variant() % bodies.size()));
  }

  /** All that the token of an account's domain can read about it, by operation. */
  static Map<String, String> readAll(World world, User user) {
    return routes(world, "[read]").stream()
        .collect(
            Collectors.toMap(
                DescribedOperation::id,
                route -> user.tenant.token.send(request(route, user), "").body()));
  }

  private static List<DescribedOperation> routes(World world, String section) {
    return world.site.routes.stream()
        .filter(route -> SECTIONS.containsEntry(section, route.id()))
        .toList();
  }

  private static String request(DescribedOperation route, User user) {
    return route.request(user.address, "none")
        + (route.domainSource().equals("query") ? "?domain=" + user.tenant.domain : "");
  }

  private static ListMultimap<String, String> readSections() {
    ListMultimap<String, String> sections = ArrayListMultimap.create();
    String section = "";
    try {
      String text =
          Resources.toString(ModelRoutes.class.getResource("routes.txt"), StandardCharsets.UTF_8);
      for (String word :
          Splitter.on(CharMatcher.whitespace())
              .omitEmptyStrings()
              .split(text.replaceAll("#.*", ""))) {
        if (word.startsWith("[")) {
          section = word;
        } else {
          sections.put(section, word);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return sections;
  }
}
