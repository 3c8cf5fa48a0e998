package dev.staffetta.nemesis.load;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.UnexpectedReplyException;
import dev.staffetta.nemesis.load.MovedMessage.Stage;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Appends messages, and moves each a few times between its own account and a team's. */
final class CrossAccountMoveLoad extends LoadClient {
  private static final Pattern COPYUID = Pattern.compile("COPYUID \\d+ \\d+ (\\d+)");
  private static final int MAX_MOVES = 8;
  private static final int PAUSE_MILLIS = 30;

  private final SharingProof proof;

  CrossAccountMoveLoad(NodeAddress node, RoundContext roundContext, SharingProof proof, long seed) {
    super("mover-" + node.name(), List.of(node), roundContext, seed);
    this.proof = proof;
  }

  @Override
  void session() throws IOException, InterruptedException {
    try (ImapClient imap = proof.logIn(node, SharingProof.MEMBER)) {
      while (roundContext.goesOn()) {
        SelfCheckingMessage message = SelfCheckingMessage.random(random);
        String token = message.token();
        proof.record(new MovedMessage(token, Stage.APPEND_UNACKNOWLEDGED, false));
        String uid =
            imap.append(proof.folder(false), "", message.bytes()).code("APPENDUID \\d+ (\\d+)");
        proof.record(new MovedMessage(token, Stage.ACKNOWLEDGED, false));
        boolean isInTeam = false;
        for (int left = 1 + random.nextInt(MAX_MOVES); left > 0 && roundContext.goesOn(); left--) {
          uid = move(imap, token, uid, isInTeam);
          isInTeam = !isInTeam;
          roundContext.pause(PAUSE_MILLIS);
        }
      }
    }
  }

  @Override
  boolean isTemporary(String reply) {
    return FolderSession.isTemporary(reply);
  }

  /** Returns the message's new UID. */
  private String move(ImapClient imap, String token, String uid, boolean isInTeam)
      throws IOException {
    imap.ok("SELECT " + proof.folder(isInTeam));
    proof.record(new MovedMessage(token, Stage.MOVE_UNACKNOWLEDGED, isInTeam));
    String command = "UID MOVE " + uid + " " + proof.folder(!isInTeam);
    ImapClient.Response response = imap.ok(command);
    Matcher copied = COPYUID.matcher(response.toString());
    if (!copied.find()) {
      throw new UnexpectedReplyException(command, "no message was moved: " + response);
    }
    proof.record(new MovedMessage(token, Stage.ACKNOWLEDGED, !isInTeam));
    proof.countMove();
    return copied.group(1);
  }
}
