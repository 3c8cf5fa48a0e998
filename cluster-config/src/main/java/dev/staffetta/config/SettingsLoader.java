package dev.staffetta.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigResolver;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Loads a node's settings file over the defaults of {@code reference.conf} and validates it
 * strictly. An unknown key, a value of the wrong type or a value out of range is reported with its
 * file, its line and what is allowed; all problems are reported at once.
 *
 * <p>All HOCON features may be used: environment substitutions ({@code ${?SMTP_PORT}}), {@code
 * include}, comments.
 */
public final class SettingsLoader {
  /** What the library says of a file that is required and missing; it looked everywhere. */
  private static final String NOT_FOUND = "^(.*?): java.io.IOException: resource not found .*";

  private final Config reference;
  private final Consumer<Config> reader;
  private final SettingsSchema schema;

  /**
   * @param reference every key with its default
   * @param reader reads all sections, and throws IllegalArgumentException where a value is out of
   *     its range
   */
  SettingsLoader(Config reference, Consumer<Config> reader) {
    this.reference = reference;
    this.reader = reader;
    this.schema = SettingsSchema.infer(reference, reader);
  }

  /** The defaults alone. */
  public static Settings defaults() {
    return Settings.from(Settings.reference());
  }

  /** The settings of a file, checked. */
  public static Settings load(Path file) throws InvalidSettingsException {
    Config reference = Settings.reference();
    return Settings.from(new SettingsLoader(reference, Settings::from).read(file));
  }

  /** The settings of a text in HOCON, checked: for what a program writes. */
  public static Settings parse(String hocon) throws InvalidSettingsException {
    Config reference = Settings.reference();
    SettingsLoader loader = new SettingsLoader(reference, Settings::from);
    return Settings.from(loader.checked(ConfigFactory.parseString(hocon), "settings"));
  }

  Config read(Path file) throws InvalidSettingsException {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      String why = Files.exists(file) ? "cannot be read as a file" : "no such file";
      throw invalid(new SettingsProblem(file.toString(), "", why));
    }
    Config parsed;
    try {
      // A mere name has no directory in which what it includes would be looked for.
      parsed =
          ConfigFactory.parseFile(
              file.toAbsolutePath().toFile(), ConfigParseOptions.defaults().setAllowMissing(false));
    } catch (ConfigException e) {
      throw invalid(problem(file.toString(), e));
    }
    return checked(parsed, file.toString());
  }

  /** What is under {@code staffetta}, every key present. */
  private Config checked(Config parsed, String name) throws InvalidSettingsException {
    Config own;
    try {
      Config defaults =
          reference.atPath(Settings.ROOT).withFallback(LegacySettingNames.references());
      // A value that stands under a former name is found by today's too.
      Config renamed = LegacySettingNames.translateLegacyKeys(resolved(parsed, defaults));
      own = LegacySettingNames.migrate(resolved(parsed, renamed.withFallback(defaults)));
    } catch (ConfigException e) {
      throw invalid(problem(name, e));
    }
    KeyValidator walk = new KeyValidator(own, name);
    own.root().forEach(walk::root);
    Config sound = walk.validValues().withFallback(reference);
    List<SettingsProblem> problems = walk.problems;
    problems.addAll(rangeProblems(sound, walk.values, name));
    if (!problems.isEmpty()) {
      problems.sort(Comparator.comparingInt(SettingsLoader::line));
      throw new InvalidSettingsException(problems);
    }
    return sound;
  }

  /** A file's own keys; what they refer to may be among the defaults. */
  private static Config resolved(Config parsed, Config defaults) {
    try {
      return parsed.resolveWith(parsed.withFallback(defaults));
    } catch (ConfigException.BugOrBroken e) {
      // The library takes a key that is set twice, as 'port = 25, port = ${?PORT}', only from what
      // it resolves by itself.
      return parsed.resolve(
          ConfigResolveOptions.defaults().appendResolver(new DefaultsResolver(defaults.resolve())));
    }
  }

  /** Knows what a file refers to and does not say; null, as the library wants it: nor does this. */
  private record DefaultsResolver(Config values) implements ConfigResolver {
    @Override
    public ConfigValue lookup(String path) {
      return values.hasPath(path) ? values.getValue(path) : null;
    }

    @Override
    public ConfigResolver withFallback(ConfigResolver none) {
      return this;
    }
  }

  /**
   * What is wrong with values whose types are right: as long as all of them together cannot be
   * read, the one without which there is another complaint, or none, is a culprit, and is left out.
   */
  private List<SettingsProblem> rangeProblems(
      Config all, Map<String, ConfigValue> values, String name) {
    List<SettingsProblem> problems = new ArrayList<>();
    Map<String, ConfigValue> suspects = new LinkedHashMap<>(values);
    Config rest = all;
    Optional<String> complaint = complaint(rest);
    while (complaint.isPresent()) {
      Optional<String> culprit = culprit(rest, suspects.keySet(), complaint);
      if (culprit.isEmpty()) {
        problems.add(new SettingsProblem(name, "", complaint.get()));
        return problems;
      }
      String path = culprit.get();
      problems.add(
          new SettingsProblem(
              place(suspects.remove(path), name),
              Settings.ROOT + "." + path,
              withoutKey(path, complaint.get())));
      rest = rest.withValue(path, reference.getValue(path));
      complaint = complaint(rest);
    }
    return problems;
  }

  private Optional<String> culprit(
      Config all, Collection<String> suspects, Optional<String> complaint) {
    Optional<String> rule = complaint.map(SettingsLoader::rule);
    return suspects.stream()
        .filter(
            path ->
                !complaint(all.withValue(path, reference.getValue(path)))
                    .map(SettingsLoader::rule)
                    .equals(rule))
        .findFirst()
        .or(() -> culpritAmongSeveral(all, suspects, rule));
  }

  /** Where several break the same rule, without one of them there is the same complaint. */
  private Optional<String> culpritAmongSeveral(
      Config all, Collection<String> suspects, Optional<String> rule) {
    return suspects.stream()
        .filter(
            path ->
                complaint(reference.withValue(path, all.getValue(path)))
                    .map(SettingsLoader::rule)
                    .equals(rule))
        .findFirst();
  }

  /** Which rule was broken, without the value that broke it. */
  private static String rule(String complaint) {
    return complaint.replaceFirst(",? not .*", "");
  }

  /** What the settings' records say against the values; empty: nothing. */
  private Optional<String> complaint(Config all) {
    try {
      reader.accept(all);
      return Optional.empty();
    } catch (ConfigException | IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** A record may name the key in its sentence; the problem names it already. */
  private static String withoutKey(String path, String message) {
    String start = message.substring(0, Math.max(0, message.indexOf(' ')));
    return !start.isEmpty() && ("." + path).endsWith("." + start)
        ? message.substring(start.length() + 1)
        : message;
  }

  /** One file's way through its keys, gathering what is wrong with names and types. */
  private final class KeyValidator {
    private final Config own;
    private final String name;
    private final List<SettingsProblem> problems = new ArrayList<>();

    /** Values of the right type, by path. */
    private final Map<String, ConfigValue> values = new LinkedHashMap<>();

    KeyValidator(Config own, String name) {
      this.own = own;
      this.name = name;
    }

    void root(String key, ConfigValue value) {
      if (!key.equals(Settings.ROOT)) {
        problems.add(
            new SettingsProblem(
                place(value, name), key, "unknown key; all settings are inside 'staffetta { }'"));
      } else if (value instanceof ConfigObject section) {
        section("", section);
      } else {
        problems.add(
            new SettingsProblem(place(value, name), Settings.ROOT, "must be a section in { }"));
      }
    }

    /** The file's values of known keys and right types. */
    Config validValues() {
      Config sound = ConfigFactory.empty();
      for (Map.Entry<String, ConfigValue> entry : values.entrySet()) {
        sound = sound.withValue(entry.getKey(), entry.getValue());
      }
      return sound;
    }

    void section(String path, ConfigObject section) {
      for (Map.Entry<String, ConfigValue> entry : section.entrySet()) {
        String below = (path.isEmpty() ? "" : path + ".") + ConfigUtil.joinPath(entry.getKey());
        ConfigValue value = entry.getValue();
        if (schema.isKey(below)) {
          value(below, value);
        } else if (!schema.isSection(below)) {
          add(below, value, unknown(path, entry.getKey()));
        } else if (value instanceof ConfigObject inner) {
          section(below, inner);
        } else {
          add(below, value, "must be a section in { } with " + names(below));
        }
      }
    }

    private void value(String path, ConfigValue value) {
      Optional<String> problem = schema.typeProblem(own.getConfig(Settings.ROOT), path, value);
      if (problem.isPresent()) {
        add(path, value, problem.get());
      } else {
        values.put(path, value);
      }
    }

    private String unknown(String section, String key) {
      String known = "unknown key; allowed here: " + names(section);
      return SpellingSuggester.suggest(key, schema.namesBelow(section).keySet())
          .map(
              meant -> "unknown key, did you mean '" + meant + "'? Allowed here: " + names(section))
          .orElse(known);
    }

    private String names(String section) {
      return schema.namesBelow(section).keySet().stream().collect(Collectors.joining(", "));
    }

    private void add(String path, ConfigValue value, String explanation) {
      problems.add(
          new SettingsProblem(place(value, name), Settings.ROOT + "." + path, explanation));
    }
  }

  /** File and line, or whatever else the value came from. */
  private static String place(ConfigValue value, String name) {
    ConfigOrigin origin = value.origin();
    if (origin.lineNumber() < 1) {
      return name + " (" + origin.description() + ")";
    }
    String file = Optional.ofNullable(origin.filename()).orElse(name);
    return file + ":" + origin.lineNumber();
  }

  private static int line(SettingsProblem problem) {
    String afterColon = problem.place().substring(problem.place().lastIndexOf(':') + 1);
    return afterColon.matches("[0-9]{1,9}") ? Integer.parseInt(afterColon) : 0;
  }

  private static SettingsProblem problem(String name, ConfigException e) {
    int line = e.origin() == null ? 0 : e.origin().lineNumber();
    // The message starts with the origin, which the place says already.
    String message =
        e.getMessage()
            .replaceFirst("^.*?: [0-9]+: ", "")
            .replaceFirst(NOT_FOUND, "included file $1 not found");
    return new SettingsProblem(line < 1 ? name : name + ":" + line, "", message);
  }

  private static InvalidSettingsException invalid(SettingsProblem problem) {
    return new InvalidSettingsException(List.of(problem));
  }
}
