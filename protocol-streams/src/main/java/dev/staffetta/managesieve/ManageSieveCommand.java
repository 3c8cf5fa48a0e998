package dev.staffetta.managesieve;

import java.util.Optional;

/** A client command (RFC 5804 2), grouped by the session state in which it is valid. */
sealed interface ManageSieveCommand {
  /** Calls the visitor's method for this command. */
  void accept(Visitor visitor);

  /** Valid before the client has logged in. */
  sealed interface NotAuthenticated extends ManageSieveCommand {}

  /** Valid once the client has logged in. */
  sealed interface Authenticated extends ManageSieveCommand {}

  /**
   * AUTHENTICATE (RFC 5804 2.1).
   *
   * @param mechanism in upper case
   * @param initialResponse in Base64
   */
  record Authenticate(String mechanism, Optional<String> initialResponse)
      implements NotAuthenticated {
    @Override
    public void accept(Visitor visitor) {
      visitor.authenticate(this);
    }

    /** Omits the initial response, which contains the password. */
    @Override
    public String toString() {
      return "Authenticate[" + mechanism + "]";
    }
  }

  /** STARTTLS (RFC 5804 2.2). */
  record StartTls() implements NotAuthenticated {
    @Override
    public void accept(Visitor visitor) {
      visitor.startTls(this);
    }
  }

  /** LOGOUT (RFC 5804 2.3). */
  record Logout() implements ManageSieveCommand {
    @Override
    public void accept(Visitor visitor) {
      visitor.logout(this);
    }
  }

  /** CAPABILITY (RFC 5804 2.4). */
  record Capability() implements ManageSieveCommand {
    @Override
    public void accept(Visitor visitor) {
      visitor.capability(this);
    }
  }

  /** HAVESPACE (RFC 5804 2.5). */
  record HaveSpace(String name, long octets) implements Authenticated {
    @Override
    public void accept(Visitor visitor) {
      visitor.haveSpace(this);
    }
  }

  /** PUTSCRIPT (RFC 5804 2.6). */
  record PutScript(String name, String text) implements Authenticated {
    @Override
    public void accept(Visitor visitor) {
      visitor.putScript(this);
    }
  }

  /** LISTSCRIPTS (RFC 5804 2.7). */
  record ListScripts() implements Authenticated {
    @Override
    public void accept(Visitor visitor) {
      visitor.listScripts(this);
    }
  }

  /**
   * SETACTIVE (RFC 5804 2.8).
   *
   * @param name empty to deactivate the active script
   */
  record SetActive(String name) implements Authenticated {
    @Override
    public void accept(Visitor visitor) {
      visitor.setActive(this);
    }
  }

  /** GETSCRIPT (RFC 5804 2.9). */
  record GetScript(String name) implements Authenticated {
    @Override
    public void accept(Visitor visitor) {
      visitor.getScript(this);
    }
  }

  /** DELETESCRIPT (RFC 5804 2.10). */
  record DeleteScript(String name) implements Authenticated {
    @Override
    public void accept(Visitor visitor) {
      visitor.deleteScript(this);
    }
  }

  /** RENAMESCRIPT (RFC 5804 2.11). */
  record RenameScript(String name, String newName) implements Authenticated {
    @Override
    public void accept(Visitor visitor) {
      visitor.renameScript(this);
    }
  }

  /** CHECKSCRIPT (RFC 5804 2.12). */
  record CheckScript(String text) implements Authenticated {
    @Override
    public void accept(Visitor visitor) {
      visitor.checkScript(this);
    }
  }

  /** NOOP (RFC 5804 2.13). */
  record Noop(Optional<String> tag) implements ManageSieveCommand {
    @Override
    public void accept(Visitor visitor) {
      visitor.noop(this);
    }
  }

  /** UNAUTHENTICATE (RFC 5804 2.14.1). */
  record Unauthenticate() implements Authenticated {
    @Override
    public void accept(Visitor visitor) {
      visitor.unauthenticate(this);
    }
  }

  /**
   * An unknown command, or one with invalid arguments.
   *
   * @param text the error text for the client
   */
  record Malformed(String text) implements ManageSieveCommand {
    @Override
    public void accept(Visitor visitor) {
      visitor.malformed(this);
    }
  }

  /** A visitor with one method for each command. */
  interface Visitor {
    void authenticate(Authenticate command);

    void startTls(StartTls command);

    void logout(Logout command);

    void capability(Capability command);

    void haveSpace(HaveSpace command);

    void putScript(PutScript command);

    void listScripts(ListScripts command);

    void setActive(SetActive command);

    void getScript(GetScript command);

    void deleteScript(DeleteScript command);

    void renameScript(RenameScript command);

    void checkScript(CheckScript command);

    void noop(Noop command);

    void unauthenticate(Unauthenticate command);

    void malformed(Malformed command);
  }
}
