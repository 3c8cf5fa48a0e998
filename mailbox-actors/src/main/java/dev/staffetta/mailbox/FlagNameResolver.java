package dev.staffetta.mailbox;

import dev.staffetta.model.FlagSet;
import dev.staffetta.model.Keywords;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.SystemFlags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Resolves the flag names in one command. Keywords are case-insensitive (RFC 9051 2.3.2), so each
 * gets the spelling that the mailbox already uses. Collects the keywords that are new to the
 * mailbox. Lives for one decision.
 */
final class FlagNameResolver {
  /** Longest keyword, in characters; RFC 9051 sets no limit. */
  static final int MAX_KEYWORD_LENGTH = 200;

  /** After so many new ones it looks which are in use: at every message, so not each time. */
  private static final int USAGE_SCAN_THRESHOLD = 64;

  /** As all mail comes that is delivered. */
  private static final AssignedFlags WITHOUT_FLAGS = new AssignedFlags(FlagSet.NONE, List.of());

  private final MailboxState state;
  private final Map<String, String> spellings = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private final Map<Keywords, Keywords> met = new HashMap<>();
  private final List<String> added = new ArrayList<>();

  FlagNameResolver(MailboxState state) {
    this.state = state;
  }

  /**
   * The flags with these names.
   *
   * @throws Refusal for a {@code \name} that is no flag
   */
  FlagSet flags(Set<String> names) {
    for (String name : names) {
      if (name.startsWith("\\") && SystemFlags.system(name).isEmpty()) {
        throw new Refusal(Refusal.Code.CANNOT, "there is no flag " + name);
      }
      if (name.isEmpty() || name.length() > MAX_KEYWORD_LENGTH) {
        throw new Refusal(
            Refusal.Code.LIMIT, "a keyword has 1 to " + MAX_KEYWORD_LENGTH + " characters");
      }
    }
    return normalize(FlagSet.of(names));
  }

  /**
   * What a new message gets of these names: all, or what the mailbox has room for. A message is
   * never refused for its keywords.
   */
  static AssignedFlags forNewMessage(MailboxState state, Set<String> names) {
    if (names.isEmpty()) {
      return WITHOUT_FLAGS;
    }
    Set<String> known = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    known.addAll(state.keywords());
    return tried(state, names)
        .or(() -> tried(state, only(names, known::contains)))
        .orElseGet(() -> tried(state, only(names, name -> false)).orElseThrow());
  }

  private static Set<String> only(Set<String> names, Predicate<String> keywords) {
    return names.stream()
        .filter(name -> name.startsWith("\\") || keywords.test(name))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Empty: the mailbox has no room for them. */
  private static Optional<AssignedFlags> tried(MailboxState state, Set<String> names) {
    FlagNameResolver named = new FlagNameResolver(state);
    FlagSet flags = named.flags(names);
    try {
      return Optional.of(new AssignedFlags(flags, named.changes()));
    } catch (Refusal refusal) {
      return Optional.empty();
    }
  }

  /**
   * Flags of a message that comes.
   *
   * @param changes to be written before
   */
  record AssignedFlags(FlagSet flags, List<MailboxChange> changes) {}

  /** These flags, which may be another mailbox's. */
  FlagSet normalize(FlagSet flags) {
    return new FlagSet(
        flags.system(), met.computeIfAbsent(flags.keywords(), keywords -> normalize(keywords)));
  }

  private Keywords normalize(Keywords keywords) {
    if (!keywords.isEmpty() && spellings.isEmpty()) {
      state.keywords().forEach(known -> spellings.put(known, known));
    }
    return Keywords.of(keywords.names().stream().map(this::normalize).toList());
  }

  private String normalize(String name) {
    String known = spellings.putIfAbsent(name, name);
    if (known == null) {
      added.add(name);
    }
    return known == null ? name : known;
  }

  /**
   * What is to be written before messages get these flags. Keywords that no message has any more
   * make room.
   *
   * @throws Refusal for more keywords than a mailbox can have, or more different sets of them
   */
  List<MailboxChange> changes() {
    if (state.messages().keywordBytes() > Keywords.MAX_BYTES_IN_MAILBOX
        && met.values().stream().anyMatch(keywords -> !keywords.isEmpty())) {
      throw new Refusal(
          Refusal.Code.LIMIT,
          "the messages of the mailbox have too many different sets of keywords");
    }
    if (added.isEmpty()) {
      return List.of();
    }
    int known = state.keywords().size();
    int more = known + added.size();
    if (more <= Keywords.MAX_IN_MAILBOX
        && known / USAGE_SCAN_THRESHOLD == more / USAGE_SCAN_THRESHOLD) {
      return List.of(new MailboxChange.KeywordsAdded(added, List.of()));
    }
    Keywords inUse =
        Keywords.of(
            Stream.concat(Stream.of(state.messages().keywords()), met.values().stream())
                .flatMap(keywords -> keywords.names().stream())
                .toList());
    List<String> dropped = state.keywords().stream().filter(name -> !inUse.contains(name)).toList();
    if (inUse.names().size() > Keywords.MAX_IN_MAILBOX) {
      throw new Refusal(
          Refusal.Code.LIMIT,
          "the messages of a mailbox have at most " + Keywords.MAX_IN_MAILBOX + " keywords");
    }
    return List.of(new MailboxChange.KeywordsAdded(added, dropped));
  }
}
