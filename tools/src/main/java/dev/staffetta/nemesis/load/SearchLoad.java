package dev.staffetta.nemesis.load;

import com.google.common.base.Splitter;
import dev.staffetta.client.ImapClient;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Searches for a text that every message has. A node's index must not hide any of them. */
public final class SearchLoad extends LoadClient {
  private static final int PAUSE_MILLIS = 700;

  public SearchLoad(NodeAddress node, RoundContext roundContext, long seed) {
    super("search-" + node.name(), List.of(node), roundContext, seed);
  }

  /** Searches each folder of an account once. */
  public void searchAll(String account) throws IOException {
    try (ImapClient imap = new ImapClient(node.ports().imap(), RoundContext.REPLY_DEADLINE)) {
      imap.login(account, roundContext.password());
      for (String folder : RoundContext.FOLDERS) {
        imap.ok("EXAMINE " + folder);
        Set<String> missed = search(imap, "ALL");
        missed.removeAll(search(imap, "TEXT client.example.net"));
        // Other clients may have removed some meanwhile.
        imap.ok("EXAMINE " + folder);
        missed.retainAll(search(imap, "ALL"));
        if (!missed.isEmpty()) {
          complain("a search in " + folder + " of " + account + " misses the UIDs " + missed);
        }
      }
    }
  }

  @Override
  void session() throws IOException, InterruptedException {
    searchAll(roundContext.anyAccount(random));
    roundContext.pause(PAUSE_MILLIS);
  }

  @Override
  boolean isTemporary(String reply) {
    return FolderSession.isTemporary(reply);
  }

  private static Set<String> search(ImapClient imap, String criteria) throws IOException {
    Set<String> uids = new TreeSet<>();
    for (String response : imap.ok("UID SEARCH " + criteria).untagged()) {
      if (response.startsWith("* SEARCH ")) {
        uids.addAll(Splitter.on(' ').splitToList(response.substring("* SEARCH ".length()).strip()));
      }
    }
    return uids;
  }
}
