package dev.staffetta.model;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * All Sieve scripts of an account, with the operations on them. Immutable: each change returns a
 * new instance, or throws a {@link Refusal} with the reason.
 *
 * @param version rises with each change
 * @param all in the order in which they were made
 */
public record SieveScripts(long version, List<SieveScript> all) {
  /** So many scripts may an account keep. */
  public static final int MAX_SCRIPTS = 32;

  /** So many octets may one have. */
  public static final int MAX_OCTETS = 128 * 1024;

  /** And so many all together. */
  public static final int MAX_TOTAL_OCTETS = 384 * 1024;

  /** Characters of a name: as many as RFC 5804 1.6 asks for. */
  public static final int MAX_NAME_LENGTH = 128;

  /** Of an account that never had one. */
  public static final SieveScripts NONE = new SieveScripts(0, List.of());

  public SieveScripts {
    all = List.copyOf(all);
  }

  /** The one of a name. */
  public Optional<SieveScript> find(String name) {
    return all.stream().filter(script -> script.name().equals(name)).findFirst();
  }

  /** The one that sorts mail. */
  public Optional<SieveScript> active() {
    return all.stream().filter(SieveScript::isActive).findFirst();
  }

  /**
   * Keeps a script. One that has the name already gets the text, and stays active if it is (RFC
   * 5804 2.6).
   */
  public SieveScripts put(String name, String text) {
    requireSpace(name, new SieveScript("", name, text, false).size());
    if (find(name).isPresent()) {
      return changed(name, script -> script.withText(text));
    }
    List<SieveScript> more = new ArrayList<>(all);
    more.add(new SieveScript(newId(name, text), name, text, false));
    return new SieveScripts(version + 1, more);
  }

  /** The version alone would name another script again after the store was rolled back. */
  private String newId(String name, String text) {
    HashCode hash = Hashing.sha256().hashString(name + "\0" + text, StandardCharsets.UTF_8);
    return "S" + (version + 1) + "-" + hash.toString().substring(0, 16);
  }

  /**
   * Refuses a script that {@link #put} would refuse for its name, its size, or those that are there
   * (HAVESPACE, RFC 5804 2.5): with {@link Refusal.Code#LIMIT} if there are too many, {@link
   * Refusal.Code#TOOBIG} if it is too large, {@link Refusal.Code#OVERQUOTA} if all together are.
   */
  public void requireSpace(String name, long octets) {
    requireName(name);
    if (octets > MAX_OCTETS) {
      throw new Refusal(
          Refusal.Code.TOOBIG, "a script may be at most " + MAX_OCTETS + " octets, not " + octets);
    }
    if (find(name).isEmpty() && all.size() >= MAX_SCRIPTS) {
      throw new Refusal(
          Refusal.Code.LIMIT,
          "the account already has " + MAX_SCRIPTS + " scripts, which is the limit");
    }
    long others =
        all.stream()
            .filter(script -> !script.name().equals(name))
            .mapToLong(SieveScript::size)
            .sum();
    if (others + octets > MAX_TOTAL_OCTETS) {
      throw new Refusal(
          Refusal.Code.OVERQUOTA,
          "the total size of all scripts may be at most " + MAX_TOTAL_OCTETS + " octets");
    }
  }

  /** RFC 5804 1.6. */
  private static void requireName(String name) {
    boolean isFit =
        !name.isEmpty()
            && name.codePointCount(0, name.length()) <= MAX_NAME_LENGTH
            && name.codePoints()
                .noneMatch(
                    c ->
                        Character.isISOControl(c)
                            || c == 0x2028
                            || c == 0x2029
                            || Character.getType(c) == Character.SURROGATE);
    if (!isFit) {
      throw new Refusal(
          Refusal.Code.CANNOT,
          "a script name must have 1 to "
              + MAX_NAME_LENGTH
              + " characters and no control characters");
    }
  }

  /** Gives one another name, which no other has. It stays active if it is (RFC 5804 2.11). */
  public SieveScripts rename(String name, String newName) {
    requireThere(name);
    requireName(newName);
    if (name.equals(newName)) {
      return this;
    }
    if (find(newName).isPresent()) {
      throw new Refusal(
          Refusal.Code.ALREADYEXISTS, "a script named '" + newName + "' already exists");
    }
    return changed(name, script -> script.withName(newName));
  }

  /** Refused with {@link Refusal.Code#INUSE} if it is active (RFC 5804 2.10). */
  public SieveScripts delete(String name) {
    if (requireThere(name).isActive()) {
      throw new Refusal(
          Refusal.Code.INUSE,
          "the script '" + name + "' is active; deactivate it or activate another script first");
    }
    return new SieveScripts(
        version + 1, all.stream().filter(script -> !script.name().equals(name)).toList());
  }

  /** Has this one sort mail, and no other. */
  public SieveScripts activate(String name) {
    requireThere(name);
    return withActive(Optional.of(name));
  }

  /** Has none sort mail. */
  public SieveScripts deactivate() {
    return withActive(Optional.empty());
  }

  private SieveScripts withActive(Optional<String> name) {
    return active().map(SieveScript::name).equals(name)
        ? this
        : new SieveScripts(
            version + 1,
            all.stream()
                .map(script -> script.withActive(name.equals(Optional.of(script.name()))))
                .toList());
  }

  private SieveScript requireThere(String name) {
    return find(name)
        .orElseThrow(() -> new Refusal(Refusal.Code.NONEXISTENT, "no such script: '" + name + "'"));
  }

  private SieveScripts changed(String name, UnaryOperator<SieveScript> change) {
    return new SieveScripts(
        version + 1,
        all.stream()
            .map(script -> script.name().equals(name) ? change.apply(script) : script)
            .toList());
  }

  /** The scripts whose texts were not among others: new ones, and changed ones. */
  public List<SieveScript> changedSince(SieveScripts before) {
    return all.stream()
        .filter(
            script -> before.all().stream().noneMatch(there -> there.text().equals(script.text())))
        .toList();
  }
}
