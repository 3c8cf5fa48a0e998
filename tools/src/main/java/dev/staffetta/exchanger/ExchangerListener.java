package dev.staffetta.exchanger;

/** Receives exchanger events, on the connections' threads. */
public interface ExchangerListener {
  void connected(MailExchanger exchanger);

  void arrived(MailExchanger exchanger, ReceivedMessage arrival);
}
