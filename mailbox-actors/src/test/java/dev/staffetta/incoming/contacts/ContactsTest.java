package dev.staffetta.incoming.contacts;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import dev.staffetta.junk.Origin;
import dev.staffetta.mime.MessageParser;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class ContactsTest {
  private static Correspondence mail(String header, Optional<String> list, String... verified) {
    return Correspondence.of(
        MessageParser.parse(ByteString.fromString(header + "\r\n\r\n")).envelope(),
        new Origin(Optional.of(InetAddresses.forString("192.0.2.1")), Set.of(verified), list));
  }

  private static Correspondence mail(String header, String... verified) {
    return mail(header, Optional.empty(), verified);
  }

  @Test
  void anAuthorIsKnownOnlyWhereHisDomainVouches() {
    long anna = Mark.of("anna@friend.example");
    assertThat(mail("From: Anna@Friend.example", "friend.example").authors()).containsExactly(anna);
    assertThat(mail("From: anna@friend.example", "other.example").authors()).isEmpty();
    assertThat(mail("From: anna@friend.example", "evilfriend.example").authors()).isEmpty();
    // Nobody hides behind her.
    assertThat(mail("From: anna@friend.example, boss@bank.example", "friend.example").authors())
        .isEmpty();
  }

  @Test
  void whoPassesOnWhatOthersWroteIsAForwarder() {
    assertThat(mail("From: a@b.example", "b.example", "lists.example").forwarders())
        .containsExactly("lists.example");
    assertThat(mail("From: a@mail.b.example", "b.example").forwarders()).isEmpty();
    assertThat(mail("From: a@b.example", "bounces.b.example").forwarders()).isEmpty();
    assertThat(
            mail(
                    "From: owner@lists.example",
                    Optional.of("Hiking <hiking.lists.example>"),
                    "lists.example")
                .forwarders())
        .containsExactly("lists.example");
  }

  @Test
  void aForwarderIsForgottenWhenAsMuchOfItIsJunkAsWasKept() {
    List<String> list = List.of("lists.example");
    Contacts known = Contacts.NONE;
    for (int i = 0; i < 10; i++) {
      known = known.after(List.of(), List.of(), list);
    }
    assertThat(known.without(list).without(list).knows(List.of(), List.of(), list)).isTrue();
    assertThat(known.without(list).without(list).without(list)).isEqualTo(Contacts.NONE);
    Contacts once = Contacts.NONE.after(List.of(), List.of(), list);
    assertThat(once.without(list).knows(List.of(), List.of(), list)).isFalse();
  }

  /**
   * A server comes back after minutes, and junk that never does may come by thousands meanwhile.
   */
  @Test
  void aFloodDrivesOutItselfFirst() {
    List<Long> good = List.of(Mark.of("192.0.2", "anna@good.example alice@example.com"));
    Contacts contacts = Contacts.NONE.after(List.of(), good, List.of());
    long last = 0;
    for (int i = 0; i < 2 * Contacts.MOST_MAILS; i++) {
      last = Mark.of("198.51." + i % 10, i + "@junk.example alice@example.com");
      contacts = contacts.after(List.of(), List.of(last), List.of());
    }
    assertThat(contacts.mails())
        .hasSizeBetween(Contacts.MOST_MAILS * 7 / 8, Contacts.MOST_MAILS)
        .contains(last);
    assertThat(contacts.knows(List.of(), good, List.of())).isTrue();
  }

  @Test
  void theOldestGoWhereThereAreTooMany() {
    Contacts contacts =
        Contacts.NONE
            .after(List.of(), List.of(), List.of("lists.example"))
            .after(List.of(), List.of(), List.of("lists.example"));
    for (int i = 0; i < 6; i++) {
      List<Long> marks = LongStream.range(i * 1000L, (i + 1) * 1000L).boxed().toList();
      contacts = contacts.after(marks, marks, List.of());
    }
    for (int i = 0; i < 2 * Contacts.MOST_FORWARDERS; i++) {
      contacts = contacts.after(List.of(), List.of(), List.of("once" + i + ".example"));
    }
    assertThat(contacts.addresses())
        .hasSizeBetween(Contacts.MOST_ADDRESSES * 7 / 8, Contacts.MOST_ADDRESSES)
        .doesNotContain(999L)
        .contains(5999L);
    assertThat(contacts.mails())
        .hasSizeBetween(Contacts.MOST_MAILS * 7 / 8, Contacts.MOST_MAILS)
        .contains(5999L);
    assertThat(contacts.forwarders())
        .hasSize(Contacts.MOST_FORWARDERS)
        .containsKey("lists.example");
  }

  @Test
  void forwardersThatNoUserChoseMakeRoomFirst() {
    Contacts contacts = Contacts.NONE;
    for (int i = 0; i < Contacts.MOST_FORWARDERS; i++) {
      contacts =
          contacts
              .after(List.of(), List.of(), List.of(i + ".example"))
              .after(List.of(), List.of(), List.of(i + ".example"));
    }
    List<String> chosen = List.of(Contacts.TRUSTED + "lists.example");
    assertThat(contacts.after(List.of(), List.of(), chosen).knows(List.of(), List.of(), chosen))
        .isTrue();
  }
}
