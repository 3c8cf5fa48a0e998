package dev.staffetta.pop3;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * A client command. Message numbers are as sent: at least 0, with {@link Integer#MAX_VALUE}
 * standing for any larger number. The session checks whether the message exists.
 */
sealed interface Pop3Command {
  /** Calls the visitor's method for this command. */
  void accept(Visitor visitor);

  /** Belongs to the AUTHORIZATION state (RFC 1939 4). */
  sealed interface Authorization extends Pop3Command {}

  /** Belongs to the TRANSACTION state (RFC 1939 5). */
  sealed interface Transaction extends Pop3Command {}

  /** CAPA (RFC 2449 5). */
  record Capa() implements Pop3Command {
    @Override
    public void accept(Visitor visitor) {
      visitor.capa(this);
    }
  }

  /** USER (RFC 1939 7). */
  record User(String name) implements Authorization {
    @Override
    public void accept(Visitor visitor) {
      visitor.user(this);
    }
  }

  /**
   * PASS (RFC 1939 7).
   *
   * @param password all that follows the first blank, blanks included
   */
  record Pass(String password) implements Authorization {
    @Override
    public void accept(Visitor visitor) {
      visitor.pass(this);
    }

    /** Omits the password, since the text may be logged. */
    @Override
    public String toString() {
      return "Pass[…]";
    }
  }

  /**
   * AUTH (RFC 5034 4).
   *
   * @param mechanism upper-case
   * @param initialResponse as sent
   */
  record Auth(String mechanism, Optional<String> initialResponse) implements Authorization {
    @Override
    public void accept(Visitor visitor) {
      visitor.auth(this);
    }

    /** Omits the initial response, since the text may be logged. */
    @Override
    public String toString() {
      return "Auth[" + mechanism + "]";
    }
  }

  /** STLS (RFC 2595 4). */
  record Stls() implements Authorization {
    @Override
    public void accept(Visitor visitor) {
      visitor.stls(this);
    }
  }

  /** STAT (RFC 1939 5). */
  record Stat() implements Transaction {
    @Override
    public void accept(Visitor visitor) {
      visitor.stat(this);
    }
  }

  /** LIST (RFC 1939 5); without a number, lists every message. */
  record ListSizes(OptionalInt number) implements Transaction {
    @Override
    public void accept(Visitor visitor) {
      visitor.list(this);
    }
  }

  /** UIDL (RFC 1939 7); without a number, lists every message. */
  record Uidl(OptionalInt number) implements Transaction {
    @Override
    public void accept(Visitor visitor) {
      visitor.uidl(this);
    }
  }

  /** RETR (RFC 1939 5). */
  record Retr(int number) implements Transaction {
    @Override
    public void accept(Visitor visitor) {
      visitor.retr(this);
    }
  }

  /** TOP (RFC 1939 7). */
  record Top(int number, int bodyLines) implements Transaction {
    @Override
    public void accept(Visitor visitor) {
      visitor.top(this);
    }
  }

  /** DELE (RFC 1939 5). */
  record Dele(int number) implements Transaction {
    @Override
    public void accept(Visitor visitor) {
      visitor.dele(this);
    }
  }

  /** RSET (RFC 1939 5). */
  record Rset() implements Transaction {
    @Override
    public void accept(Visitor visitor) {
      visitor.rset(this);
    }
  }

  /** NOOP (RFC 1939 5). */
  record Noop() implements Transaction {
    @Override
    public void accept(Visitor visitor) {
      visitor.noop(this);
    }
  }

  /** QUIT (RFC 1939 4, RFC 1939 6). */
  record Quit() implements Pop3Command {
    @Override
    public void accept(Visitor visitor) {
      visitor.quit(this);
    }
  }

  /**
   * An unknown command, or one with invalid arguments (RFC 1939 3).
   *
   * @param text the error text for the client
   */
  record Malformed(String text) implements Pop3Command {
    @Override
    public void accept(Visitor visitor) {
      visitor.malformed(this);
    }
  }

  /** A visitor with one method for each command. */
  interface Visitor {
    void capa(Capa capa);

    void user(User user);

    void pass(Pass pass);

    void auth(Auth auth);

    void stls(Stls stls);

    void stat(Stat stat);

    void list(ListSizes list);

    void uidl(Uidl uidl);

    void retr(Retr retr);

    void top(Top top);

    void dele(Dele dele);

    void rset(Rset rset);

    void noop(Noop noop);

    void quit(Quit quit);

    void malformed(Malformed malformed);
  }
}
