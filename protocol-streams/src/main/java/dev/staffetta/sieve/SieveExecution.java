package dev.staffetta.sieve;

import dev.staffetta.sieve.SieveMessage.Field;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The state of one execution of a {@link SieveProgram} on one message. Not thread-safe. */
final class SieveExecution {
  private static final int EFFORT_PER_FIELD_NAME = 8;

  /** Why commands are being skipped. */
  private enum Exit {
    NONE,
    BREAK,
    RETURN,
    STOP
  }

  /** What each script has for itself (RFC 6609 3.4). */
  private static final class Scope {
    private final ScriptReference script;
    private final Map<String, String> variables = new HashMap<>();

    /** What the last pattern matched, then what its wildcards stood for (RFC 5229 3.2). */
    private List<String> matched = List.of();

    private Scope(ScriptReference script) {
      this.script = script;
    }
  }

  private final SieveMessage mail;
  private final SieveProgram program;
  private final EditableHeader header;
  private final MatchCache matchCache = new MatchCache();
  private final RegexTimer regexTimer = new RegexTimer();
  private final Map<Long, SieveResult.TrackedId> trackedIds = new LinkedHashMap<>();

  /** The running script first, then those that included it. */
  private final Deque<Scope> scopes = new ArrayDeque<>();

  /** The parts that loops are at, the innermost first. */
  private final Deque<SievePart> parts = new ArrayDeque<>();

  private final Set<ScriptReference> included = new HashSet<>();
  private final Map<String, String> globals = new HashMap<>();
  private SieveActionCollector decisions;
  private String flags = "";
  private int includes;
  private long effort;
  private Exit exit = Exit.NONE;
  private int loopsToLeave;

  SieveExecution(SieveMessage mail, SieveProgram program) {
    this.mail = mail;
    this.program = program;
    this.header = new EditableHeader(mail.deliveryFields(), mail.header());
    this.decisions = new SieveActionCollector(header);
  }

  /** Runs a script of the sequence, and returns its actions. */
  Map<SieveAction, HeaderEdits> runTopLevel(SieveProgram.NamedScript next)
      throws SieveRuntimeException {
    decisions = new SieveActionCollector(header);
    exit = Exit.NONE;
    included.clear();
    globals.clear();
    run(next.name(), next.script());
    return decisions.all(SieveFlagLists.ofMail(Optional.empty(), this));
  }

  /** RFC 6609 3.2. */
  void include(ScriptReference name, boolean isOnce, boolean isOptional)
      throws SieveRuntimeException {
    if (isOnce && included.contains(name)) {
      return;
    }
    Optional<CompiledSieveScript> script = program.find(name);
    if (script.isEmpty()) {
      if (isOptional) {
        return;
      }
      throw new SieveRuntimeException("the " + name + " does not exist");
    }
    if (scopes.stream().anyMatch(scope -> scope.script.equals(name))) {
      throw new SieveRuntimeException("the " + name + " includes itself");
    }
    if (scopes.size() > SieveLimits.MAX_INCLUDE_DEPTH || ++includes > SieveLimits.MAX_INCLUDES) {
      throw new SieveRuntimeException(
          "scripts are included more than "
              + SieveLimits.MAX_INCLUDES
              + " times or "
              + SieveLimits.MAX_INCLUDE_DEPTH
              + " levels deep");
    }
    run(name, script.get());
  }

  private void run(ScriptReference name, CompiledSieveScript script) throws SieveRuntimeException {
    included.add(name);
    scopes.push(new Scope(name));
    script.block().run(this);
    scopes.pop();
    if (exit == Exit.RETURN) {
      exit = Exit.NONE;
    }
  }

  /** Runs a block for each part below the current one, or for all parts (RFC 5703 3). */
  void forEveryPart(SieveBlock block) throws SieveRuntimeException {
    List<SievePart> all = part().withDescendants();
    chargeOctets(EFFORT_PER_FIELD_NAME * all.size());
    for (int i = parts.isEmpty() ? 0 : 1; i < all.size() && exit == Exit.NONE; i++) {
      parts.push(all.get(i));
      block.run(this);
      parts.pop();
    }
    if (exit == Exit.BREAK && --loopsToLeave == 0) {
      exit = Exit.NONE;
    }
  }

  /** The part that the innermost loop is at, or the whole message. */
  SievePart part() {
    return parts.isEmpty() ? mail.structure() : parts.element();
  }

  /** Whether the current part is the whole message, whose header scripts can edit. */
  boolean isAtTopLevelPart() {
    return parts.isEmpty() || parts.element().isWholeMessage();
  }

  SieveMessage mail() {
    return mail;
  }

  EditableHeader editableHeader() {
    return header;
  }

  /** The message's header with the changes so far. */
  List<Field> header() {
    return header.fields();
  }

  SieveActionCollector decisions() {
    return decisions;
  }

  MatchCache matchCache() {
    return matchCache;
  }

  RegexTimer regexTimer() {
    return regexTimer;
  }

  /** Whether the rest of the current block is skipped. */
  boolean isStopped() {
    return exit != Exit.NONE;
  }

  void stop() {
    exit = Exit.STOP;
  }

  void leaveScript() {
    exit = Exit.RETURN;
  }

  void leaveLoops(int count) {
    exit = Exit.BREAK;
    loopsToLeave = count;
  }

  void track(SieveResult.TrackedId id) throws SieveRuntimeException {
    trackedIds.put(id.id(), id);
    if (trackedIds.size() > SieveLimits.MAX_TRACKED_IDS) {
      throw new SieveRuntimeException(
          "the script tests more than " + SieveLimits.MAX_TRACKED_IDS + " IDs for duplicates");
    }
  }

  List<SieveResult.TrackedId> trackedIds() {
    return List.copyOf(trackedIds.values());
  }

  /** Counts octets that are compared; too many are a runtime error. */
  void chargeOctets(int octets) throws SieveRuntimeException {
    effort += octets;
    if (effort > SieveLimits.MAX_SCANNED_OCTETS) {
      throw new SieveRuntimeException(
          "the script exceeds the limit on comparisons for one message");
    }
  }

  /** Counts one search for a name among header fields. */
  void chargeFieldSearch(List<Field> fields) throws SieveRuntimeException {
    chargeOctets(EFFORT_PER_FIELD_NAME * (fields.size() + 1));
  }

  /** The value for a {@link SieveCompileContext#variableKey}; empty if it was never set. */
  String variable(String key) {
    return key.equals(SieveFlagLists.INTERNAL) ? flags : variablesOf(key).getOrDefault(key, "");
  }

  /** Sets a variable; a value that is too long is truncated (RFC 5229 6). */
  void variable(String key, String value) throws SieveRuntimeException {
    String truncated = OctetStrings.truncate(value, SieveLimits.MAX_VARIABLE_OCTETS);
    chargeOctets(value.length());
    if (key.equals(SieveFlagLists.INTERNAL)) {
      flags = truncated;
    } else {
      variablesOf(key).put(key, truncated);
    }
    if (globals.size() > SieveLimits.MAX_VARIABLES) {
      throw new SieveRuntimeException(
          "the scripts set more than " + SieveLimits.MAX_VARIABLES + " global variables");
    }
  }

  private Map<String, String> variablesOf(String key) {
    return key.startsWith(SieveVariableNames.GLOBAL) ? globals : scopes.element().variables;
  }

  /** What a wildcard of the last match stood for; empty if there was no such wildcard. */
  String matched(int wildcard) {
    List<String> matched = scopes.element().matched;
    return wildcard < matched.size() ? matched.get(wildcard) : "";
  }

  void setMatchVariables(List<String> match) {
    scopes.element().matched = match;
  }
}
