package dev.staffetta.nemesis.relay;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** An outbound message. Its recipient addresses are unique, and so identify it on arrival. */
record RelayTestMessage(int number, String sender, List<String> recipients) {
  private static final String UNKNOWN = "unknown";
  private static final String KNOWN = "known";

  RelayTestMessage {
    recipients = List.copyOf(recipients);
  }

  static String domain(int destination) {
    return "d" + destination + ".test";
  }

  /** Creates a message, usually for one recipient, otherwise for two at one or two destinations. */
  static RelayTestMessage random(int number, String sender, int destinations, Random random) {
    List<String> recipients = new ArrayList<>();
    int first = random.nextInt(destinations);
    recipients.add(address(number, 1, first, random));
    int kind = random.nextInt(10);
    if (kind < 3) {
      int second = kind == 0 ? random.nextInt(destinations) : first;
      recipients.add(address(number, 2, second, random));
    }
    return new RelayTestMessage(number, sender, recipients);
  }

  private static String address(int number, int which, int destination, Random random) {
    boolean isUnknown =
        DestinationBehavior.of(destination) == DestinationBehavior.KNOWS_SOME
            && random.nextBoolean();
    return (isUnknown ? UNKNOWN : KNOWN) + number + "." + which + "@" + domain(destination);
  }

  static boolean isUnknown(String recipient) {
    return recipient.startsWith(UNKNOWN);
  }

  /** Whether the destination eventually accepts this recipient. */
  static boolean isTaken(String recipient) {
    String domain = recipient.substring(recipient.indexOf('@') + 1);
    int destination = Integer.parseInt(domain.substring(1, domain.indexOf('.')));
    return !isUnknown(recipient) && DestinationBehavior.of(destination) != DestinationBehavior.FULL;
  }

  byte[] bytes() {
    String header =
        "From: <%s>\r\nTo: <%s>\r\nSubject: letter %d\r\n\r\n"
            .formatted(sender, String.join(">, <", recipients), number);
    return (header + body(number)).getBytes(StandardCharsets.US_ASCII);
  }

  private static String body(int number) {
    StringBuilder text = new StringBuilder("This is letter " + number + ".\r\n");
    for (int line = 0; line < number % 40; line++) {
      text.append("Line ").append(number * 31L + line).append(" of a letter\r\n");
    }
    return text.append("Its end is here.\r\n").toString();
  }

  /** Whether a message that came for a recipient is the one that was sent there. */
  static boolean isWhole(String recipient, String text) {
    int end = text.indexOf("\r\n\r\n");
    String local = recipient.substring(0, recipient.indexOf('.'));
    int number =
        Integer.parseInt(
            local.substring(local.startsWith(KNOWN) ? KNOWN.length() : UNKNOWN.length()));
    return end >= 0 && text.substring(end + 4).equals(body(number));
  }
}
