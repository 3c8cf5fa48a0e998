package dev.staffetta.load.provider;

import dev.staffetta.load.provider.ProviderServer.Ports;
import java.util.List;

/** The machines of one side, and which of them a client connects to. */
record Machines(List<Ports> all) {

  /**
   * The number of an account's home machine. Each machine gets accounts of all sizes and classes.
   */
  static int homeOf(int account, int machines) {
    return account / ProviderMail.GROUPS % machines;
  }

  /** Where an account's phone connects. Only Dovecot keeps the account there too. */
  Ports home(int account) {
    return all.get(homeOf(account, all.size()));
  }

  /** Inbound mail goes to all machines in turn. */
  Ports exchanger(int messageNumber) {
    return all.get(messageNumber % all.size());
  }
}
