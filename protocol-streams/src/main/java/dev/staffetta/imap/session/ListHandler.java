package dev.staffetta.imap.session;

import dev.staffetta.imap.acl.VisibleFolders;
import dev.staffetta.imap.grammar.ListRequest;
import dev.staffetta.imap.grammar.ListRequest.ListReturnOption;
import dev.staffetta.imap.grammar.ListRequest.SelectionOption;
import dev.staffetta.imap.grammar.StatusItem;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.ports.Folders;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Handles LIST (RFC 3501 6.3.8), with the selection and return options of RFC 5258, the STATUS
 * option of RFC 5819 and the MYRIGHTS option of RFC 8440.
 */
final class ListHandler {
  static final String TOO_LONG = "Too many mailbox names to match against a pattern this long";

  private final ListRequest request;
  private final FolderTree tree;
  private final List<ListPattern> patterns;

  /** The names that are there, and where it is about subscriptions those and their superiors. */
  private final NavigableSet<String> candidates;

  /** Those of them that the patterns mean. */
  private final Set<String> matching = new HashSet<>();

  /** Those that get no STATUS for lack of the r right, and so are \Noselect (RFC 5819 2). */
  private final Set<String> unreadable = new HashSet<>();

  private ListHandler(ListRequest request, FolderTree tree) {
    this.request = request;
    this.tree = tree;
    patterns =
        request.patterns().stream()
            // RFC 5258 3: it asks for the delimiter in the old LIST only, and matches no name.
            .filter(pattern -> !pattern.isEmpty())
            .map(pattern -> ListPattern.of(request.reference(), pattern))
            .toList();
    candidates = new TreeSet<>(tree.folders().keySet());
    if (selects(SelectionOption.SUBSCRIBED)) {
      candidates.addAll(withSuperiors(tree.subscriptions()));
    }
  }

  static void begin(ImapStepBuilder turn, ListRequest request) {
    if (!request.isExtended() && request.patterns().get(0).isEmpty()) {
      // An empty name asks for the delimiter and the root (RFC 3501 6.3.8).
      turn.send("* LIST (\\Noselect) \"" + Folders.DELIMITER + "\" \"\"");
      turn.ok("LIST completed");
      return;
    }
    if (request.status().contains(StatusItem.HIGHESTMODSEQ)) {
      turn.enable(ImapExtension.CONDSTORE);
    }
    turn.ask(
        ReadVisibleFolders.matching(turn.account(), request.reference(), request.patterns()),
        (t, folders) -> new ListHandler(request, folders.tree()).list(t, folders));
  }

  /**
   * The response for a folder that is there, when it is not LIST that tells it.
   *
   * @param called by the client; that it stands under another name is said (RFC 9051 6.3.9.7)
   */
  static String line(ImapStepBuilder turn, FolderTree tree, String called) {
    String name = tree.nameOf(called);
    String line = new ListHandler(ListRequest.plain("", name), tree).line(turn, name, false);
    return name.equals(called) ? line : line + oldName(turn, called);
  }

  /** Tells which name the folder was called by until now. */
  static String oldName(ImapStepBuilder turn, String name) {
    return " (\"OLDNAME\" (" + turn.formatMailboxName(name) + "))";
  }

  private void list(ImapStepBuilder turn, VisibleFolders folders) {
    if (ListPattern.isTooExpensive(patterns, candidates)) {
      turn.no(ImapResponseCode.LIMIT, TOO_LONG);
      return;
    }
    candidates.stream().filter(this::matches).forEach(matching::add);
    List<String> selectable = new ArrayList<>();
    for (String name : candidates) {
      if (!matching.contains(name)) {
        continue;
      }
      boolean isSelected = isSelected(name);
      boolean hasSelectedInferiors =
          selects(SelectionOption.RECURSIVEMATCH) && selectedInferiors(name).findAny().isPresent();
      if (isSelected) {
        if (!request.status().isEmpty() && tree.mailbox(name).isPresent()) {
          (folders.readable(name).isPresent() ? selectable : unreadable).add(name);
        }
        turn.send(line(turn, name, hasSelectedInferiors));
        if (request.returned().contains(ListReturnOption.MYRIGHTS)
            && tree.mailbox(name).isPresent()) {
          AclHandler.sendMyRights(turn, folders, name);
        }
      } else if (hasSelectedInferiors
          // RFC 5258 3.5: only for inferiors that are not listed themselves.
          && selectedInferiors(name).anyMatch(inferior -> !matching.contains(inferior))) {
        turn.send(line(turn, name, true));
      }
    }
    if (request.status().isEmpty()) {
      turn.ok("LIST completed");
    } else {
      tellStatus(turn, selectable, 0);
    }
  }

  /** These names and all above them. */
  static NavigableSet<String> withSuperiors(Collection<String> names) {
    NavigableSet<String> all = new TreeSet<>(names);
    names.forEach(name -> all.addAll(superiors(name)));
    return all;
  }

  /** The names above a name, lowest first. */
  static List<String> superiors(String name) {
    List<String> superiors = new ArrayList<>();
    int end = name.lastIndexOf(Folders.DELIMITER);
    while (end > 0) {
      superiors.add(name.substring(0, end));
      end = name.lastIndexOf(Folders.DELIMITER, end - 1);
    }
    return superiors;
  }

  private boolean matches(String name) {
    return patterns.stream().anyMatch(pattern -> pattern.matches(name));
  }

  private boolean isSelected(String name) {
    boolean isSubscribed = tree.subscriptions().contains(name);
    return (!selects(SelectionOption.SUBSCRIBED) || isSubscribed)
        && (!selects(SelectionOption.SPECIAL_USE)
            || folder(name).flatMap(FolderTree.Folder::use).isPresent())
        && (selects(SelectionOption.SUBSCRIBED) || tree.folders().containsKey(name));
  }

  private Stream<String> selectedInferiors(String name) {
    String prefix = name + Folders.DELIMITER;
    return candidates.tailSet(prefix).stream()
        .takeWhile(inferior -> inferior.startsWith(prefix))
        .filter(this::isSelected);
  }

  private boolean selects(SelectionOption option) {
    return request.selection().contains(option);
  }

  private Optional<FolderTree.Folder> folder(String name) {
    return Optional.ofNullable(tree.folders().get(name));
  }

  private String line(ImapStepBuilder turn, String name, boolean hasSelectedInferiors) {
    List<String> attributes = new ArrayList<>();
    Optional<FolderTree.Folder> folder = folder(name);
    if (folder.isEmpty()) {
      attributes.add("\\NonExistent");
    } else if (folder.get().mailbox().isEmpty() || unreadable.contains(name)) {
      attributes.add("\\Noselect");
    }
    attributes.add(tree.hasChildren(name) ? "\\HasChildren" : "\\HasNoChildren");
    boolean tellsSubscriptions =
        selects(SelectionOption.SUBSCRIBED)
            || request.returned().contains(ListReturnOption.SUBSCRIBED);
    if (tellsSubscriptions && tree.subscriptions().contains(name)) {
      attributes.add("\\Subscribed");
    }
    folder.flatMap(FolderTree.Folder::use).ifPresent(use -> attributes.add(use.attribute()));
    return "* LIST "
        + attributes(attributes)
        + turn.formatMailboxName(name)
        + (hasSelectedInferiors ? " (\"CHILDINFO\" (" + criteria() + "))" : "");
  }

  /** What inferiors were selected for (RFC 5258 4). */
  private String criteria() {
    List<String> criteria = new ArrayList<>();
    if (selects(SelectionOption.SUBSCRIBED)) {
      criteria.add("\"SUBSCRIBED\"");
    }
    if (selects(SelectionOption.SPECIAL_USE)) {
      criteria.add("\"SPECIAL-USE\"");
    }
    return String.join(" ", criteria);
  }

  /** Attributes and delimiter. */
  static String attributes(List<String> attributes) {
    return "(" + String.join(" ", attributes) + ") \"" + Folders.DELIMITER + "\" ";
  }

  /** One mailbox after the other; one that cannot tell is left out (RFC 5819 2). */
  private void tellStatus(ImapStepBuilder turn, List<String> names, int next) {
    if (next == names.size()) {
      turn.ok("LIST completed");
      return;
    }
    String name = names.get(next);
    MailboxId mailbox = tree.mailbox(name).orElseThrow();
    StatusHandler.sendStatus(
        turn, name, mailbox, request.status(), t -> tellStatus(t, names, next + 1));
  }
}
