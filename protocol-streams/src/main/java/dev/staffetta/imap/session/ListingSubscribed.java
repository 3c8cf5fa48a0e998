package dev.staffetta.imap.session;

import dev.staffetta.imap.grammar.Command;
import dev.staffetta.imap.reply.ResponseCode;
import dev.staffetta.ports.FolderTree;
import dev.staffetta.ports.Folders;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;

/** Handles LSUB (RFC 3501 6.3.9). */
final class ListingSubscribed {
  private ListingSubscribed() {}

  static void begin(Turn turn, Command.ListSubscribed command) {
    if (command.pattern().isEmpty()) {
      turn.say("* LSUB (\\Noselect) \"" + Folders.DELIMITER + "\" \"\"");
      turn.ok("LSUB completed");
      return;
    }
    ListPattern pattern = ListPattern.of(command.reference(), command.pattern());
    turn.ask(
        new Effect.ReadTree(turn.account()),
        (t, tree) -> {
          NavigableSet<String> names = Listing.withSuperiors(tree.subscriptions());
          if (ListPattern.takeTooLong(List.of(pattern), names)) {
            t.no(ResponseCode.LIMIT, Listing.TOO_LONG);
            return;
          }
          lines(t, tree, pattern).values().forEach(t::say);
          t.ok("LSUB completed");
        });
  }

  /** By name. */
  private static Map<String, String> lines(Turn turn, FolderTree tree, ListPattern pattern) {
    Map<String, String> lines = new TreeMap<>();
    Set<String> superiors = new HashSet<>();
    for (String name : tree.subscriptions()) {
      if (pattern.matches(name)) {
        boolean canBeSelected = tree.mailbox(name).isPresent();
        lines.put(name, line(turn, canBeSelected ? List.of() : List.of("\\Noselect"), name));
      } else {
        superiors.addAll(Listing.superiors(name));
      }
    }
    // RFC 3501 6.3.9: with foo/bar subscribed, % names foo, which is not, as \Noselect.
    for (String superior : superiors) {
      if (!tree.subscriptions().contains(superior) && pattern.matches(superior)) {
        lines.put(superior, line(turn, List.of("\\Noselect"), superior));
      }
    }
    return lines;
  }

  private static String line(Turn turn, List<String> attributes, String name) {
    return "* LSUB " + Listing.attributes(attributes) + turn.mailbox(name);
  }
}
