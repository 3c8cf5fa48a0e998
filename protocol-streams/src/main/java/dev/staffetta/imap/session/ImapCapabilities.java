package dev.staffetta.imap.session;

import dev.staffetta.sasl.BearerMechanism;
import java.util.ArrayList;
import java.util.List;

/**
 * The capabilities that the server advertises (RFC 3501 7.2.1): everything that works, and nothing
 * else.
 */
final class ImapCapabilities {
  /**
   * Told by the greeting, what clients do otherwise for lack of it: some (isync, fetchmail) read no
   * other list, not even once they have logged in. Not all, since Commons Net takes a greeting of
   * more than some 160 octets for none.
   */
  private static final List<String> IN_GREETING =
      List.of(
          "IMAP4rev1",
          "IMAP4rev2",
          "LITERAL+",
          "ID",
          "ENABLE",
          "IDLE",
          "NAMESPACE",
          "UIDPLUS",
          "UNSELECT",
          "MOVE",
          "CONDSTORE",
          "QRESYNC");

  /** Advertised before login too: Python's imaplib asks once, before it logs in. */
  private static final List<String> OMITTED_FROM_GREETING =
      List.of(
          "ESEARCH",
          "SEARCHRES",
          "WITHIN",
          "SORT",
          "SORT=DISPLAY",
          "ESORT",
          "PARTIAL",
          "UIDBATCHES",
          "THREAD=ORDEREDSUBJECT",
          "THREAD=REFERENCES",
          "THREAD=REFS",
          "CHILDREN",
          "SPECIAL-USE",
          "CREATE-SPECIAL-USE",
          "LIST-EXTENDED",
          "LIST-STATUS",
          "LIST-MYRIGHTS",
          "ACL",
          "RIGHTS=texk",
          "STATUS=SIZE",
          "BINARY",
          "METADATA",
          "MULTIAPPEND",
          "MULTISEARCH",
          "NOTIFY",
          "OBJECTID",
          "PREVIEW",
          "QUOTA",
          "QUOTA=RES-STORAGE",
          "QUOTASET",
          "REPLACE",
          "SAVEDATE",
          "UIDONLY",
          "UTF8=ACCEPT");

  private ImapCapabilities() {}

  /** With spaces between, as the session stands. */
  static String of(ImapStepBuilder turn) {
    List<String> capabilities = new ArrayList<>(IN_GREETING);
    capabilities.addAll(OMITTED_FROM_GREETING);
    capabilities.add("APPENDLIMIT=" + turn.settings().maxMessageInBytes());
    if (turn.state().isAuthenticated() && turn.settings().offersUnauthenticate()) {
      capabilities.add("UNAUTHENTICATE");
    }
    if (turn.state().isAuthenticated() && !turn.state().isCompressed()) {
      // Only after login: it takes memory.
      capabilities.add("COMPRESS=DEFLATE");
    }
    capabilities.addAll(ofLogin(turn.state()));
    return String.join(" ", capabilities);
  }

  /**
   * The greeting's response code: only what there is room for. The OAuth mechanisms do not fit, and
   * a client that got a list would not ask for them; so with them there is none.
   */
  static String inGreeting(ImapState state) {
    if (state.connection().offersOAuth()) {
      return "";
    }
    List<String> capabilities = new ArrayList<>(IN_GREETING);
    capabilities.addAll(ofLogin(state));
    return "[CAPABILITY " + String.join(" ", capabilities) + "] ";
  }

  /** How to log in; nothing once that is done. */
  private static List<String> ofLogin(ImapState state) {
    List<String> capabilities = new ArrayList<>();
    if (!state.isAuthenticated()) {
      if (isTlsOffered(state)) {
        capabilities.add("STARTTLS");
      }
      if (state.allowsPassword()) {
        capabilities.add("AUTH=PLAIN");
        BearerMechanism.names(state.connection().offersOAuth())
            .forEach(name -> capabilities.add("AUTH=" + name));
        capabilities.add("SASL-IR");
      } else {
        capabilities.add("LOGINDISABLED");
      }
    }
    return capabilities;
  }

  /** Whether TLS can be started now. */
  static boolean isTlsOffered(ImapState state) {
    return state.connection().startTls() && !state.isTls();
  }
}
