package dev.staffetta.admin.feature;

import dev.staffetta.sharding.NodeCall;
import dev.staffetta.store.table.Table;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The features of a node.
 *
 * @param all ordered by name, so that nothing depends on the order of the class path
 */
public record FeatureModules(List<FeatureModule> all) {
  /**
   * Checks the modules.
   *
   * @throws IllegalStateException if two tables have the same name, with which tables of domains
   *     would share their rows, or if two node calls have the same actor
   */
  public FeatureModules {
    all = all.stream().sorted(Comparator.comparing(FeatureModule::name)).toList();
    requireUnique(all, "table", module -> module.tables().stream().map(Table::name));
    requireUnique(all, "actor", module -> module.nodeCalls().stream().map(NodeCall::actorName));
  }

  /** Finds the modules with the thread's context class loader. This loads most of the server. */
  public static FeatureModules load() {
    return new FeatureModules(
        ServiceLoader.load(FeatureModule.class).stream().map(ServiceLoader.Provider::get).toList());
  }

  /** The tables of all features. */
  public List<Table<?, ?>> tables() {
    return all.stream().<Table<?, ?>>flatMap(module -> module.tables().stream()).toList();
  }

  private static void requireUnique(
      List<FeatureModule> modules, String kind, Function<FeatureModule, Stream<String>> names) {
    Map<String, FeatureModule> owners = new HashMap<>();
    for (FeatureModule module : modules) {
      for (String name : names.apply(module).toList()) {
        FeatureModule first = owners.putIfAbsent(name, module);
        if (first != null) {
          throw new IllegalStateException(
              "the %s name '%s' is declared twice, by the features '%s' and '%s'; rename the new one"
                  .formatted(kind, name, first.name(), module.name()));
        }
      }
    }
  }
}
