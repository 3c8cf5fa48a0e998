package dev.staffetta.migrate.source;

import static dev.staffetta.migrate.source.SourceReading.message;
import static dev.staffetta.migrate.source.SourceReading.write;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TakeoutTest {
  @TempDir Path files;

  private String inbox = "INBOX";
  private Map<String, GmailLabel> meanings = Map.of();
  private Map<String, Set<Long>> history = Map.of();

  @Test
  void eachMessageGoesToOneFolderAndKeepsItsOtherLabelsAsFlags() throws IOException {
    SourceReading reading =
        read(
            "Inbox,Important,Starred,Unread,Work,Category Personal,IMAP_$Forwarded",
            "Spam,Opened",
            "Inbox,Trash,Opened",
            "Sent",
            "Inbox,Sent,Opened",
            "Drafts",
            "Archived,Opened",
            "Archived,Work/2019,Home,Opened",
            "");
    assertThat(reading.subjects())
        .containsOnly(
            entry("INBOX", List.of("0", "4")),
            entry("Junk", List.of("1")),
            entry("Trash", List.of("2")),
            entry("Sent", List.of("3")),
            entry("Drafts", List.of("5")),
            entry("Archive", List.of("6", "8")),
            entry("Work/2019", List.of("7")));
    assertThat(reading.flags("0"))
        .containsOnly("$Important", "\\Flagged", "Work", "Category_Personal", "$Forwarded");
    assertThat(reading.flags("4")).containsOnly("\\Seen", "Sent");
    assertThat(reading.flags("5")).contains("\\Draft");
    assertThat(reading.flags("7")).containsOnly("\\Seen", "Work/2019", "Home");
  }

  @Test
  void labelsMayBeQuotedEncodedAndFolded() throws IOException {
    SourceReading reading =
        read(
            "Archived,\"Smith, \"\"Jo\"\"\",Unread",
            "=?UTF-8?Q?Archived,K=C3=BCche,Un?=\n =?UTF-8?Q?read?=",
            "Archived,Two\n words,\n Unread",
            "=?UTF-8?B?QXJjaGl2ZWQsIjUwJSwgw6QiLFVucmVhZA==?=");
    assertThat(reading.folders).containsOnlyKeys("Smith, \"Jo\"", "Küche", "Two words", "50_, ä");
    assertThat(reading.flags("1")).containsOnly("K&APw-che");
    assertThat(reading.flags("2")).containsOnly("Two_words");
  }

  @Test
  void translatedLabelsMeanTheSameButAUsersOwnLabelIsNotTranslated() throws IOException {
    SourceReading reading =
        read(
            "Posteingang,Ungelesen,Markiert",
            "Papierkorb,Geöffnet",
            "=?UTF-8?Q?Bo=C3=AEte_de_r=C3=A9ception,Non_lus?=",
            "Spam,Não lidas",
            "=?UTF-8?Q?=C3=85pnet,Kategori:_Reklame?=",
            "Inbox,Papierkorb",
            "Inbox,Ongelezen");
    assertThat(reading.subjects())
        .containsOnly(
            entry("INBOX", List.of("0", "2", "5", "6")),
            entry("Trash", List.of("1")),
            entry("Junk", List.of("3")),
            entry("Archive", List.of("4")));
    assertThat(List.of("0", "1", "2", "3", "4", "5", "6"))
        .filteredOn(subject -> reading.flags(subject).contains("\\Seen"))
        .containsExactly("1", "4", "5");
  }

  @Test
  void anUnknownLanguageLeavesMailUnreadUntilItsLabelsAreNamed() throws IOException {
    SourceReading unknown = read("Mesaje primite,Necitite", "Mesaje primite");
    assertThat(unknown.flags("0")).doesNotContain("\\Seen");
    assertThat(String.join("\n", unknown.notices)).contains("'Necitite'", "--label NAME=unread");

    meanings = Map.of("necitite", GmailLabel.UNREAD, "Mesaje primite", GmailLabel.INBOX);
    SourceReading named = read("Mesaje primite,Necitite", "Mesaje primite");
    assertThat(named.folders).containsOnlyKeys("INBOX");
    assertThat(named.flags("0")).isEmpty();
    assertThat(named.flags("1")).containsOnly("\\Seen");
  }

  @Test
  void anotherInboxTakesAllFoldersBelowIt() throws IOException {
    inbox = "Gmail";
    assertThat(read("Inbox", "Spam", "Work").folders)
        .containsOnlyKeys("INBOX", "Gmail/Junk", "Gmail/Work");
  }

  @Test
  void aMessageInTheFilesOfSeveralLabelsComesOnce() throws IOException {
    write(files.resolve("Inbox.mbox"), takeout("Inbox,Work"));
    write(files.resolve("Work.mbox"), takeout("Inbox,Work", "Archived,Work"));
    SourceReading reading = read(files);
    assertThat(reading.subjects())
        .containsOnly(entry("INBOX", List.of("0")), entry("Work", List.of("1")));
    assertThat(reading.coverage.get("INBOX").leftOutCount()).isOne();
  }

  @Test
  void aLaterExportWithOtherLabelsBringsNothingTwice() throws IOException {
    history = read("Inbox,Unread").fingerprints();
    SourceReading later = read("Trash,Opened");
    assertThat(later.fingerprints()).isEqualTo(history);
    assertThat(later.flags("0")).containsOnly("\\Seen", "Trash");
  }

  /** The number is the one that release 0.2.0 stores for this message. */
  @Test
  void messagesImportedIntoOneFolderByThePreviousReleaseStayThere() throws IOException {
    history = Map.of("Gmail", Set.of(-6057286768972314442L));
    SourceReading reading = read("Spam,Opened");
    assertThat(reading.fingerprints()).isEqualTo(history);
    assertThat(reading.flags("0")).containsOnly("\\Seen", "$Junk");
  }

  @Test
  void aFolderOfAnotherProgramIsNotSortedByOldLabels() throws IOException {
    String text = "From \nX-Mozilla-Status: 0001\nX-Gmail-Labels: Inbox,Starred\n" + message("0");
    write(files.resolve("Bills"), text);
    assertThat(read(files).folders).containsOnlyKeys("Bills");
  }

  @Test
  void anMboxThatGetmailFilledFromGmailIsOneFolder() throws IOException {
    String text =
        "From ben@example.org Tue Mar  5 10:00:00 2019\n"
            + "X-GMAIL-LABELS: =?utf-8?b?IlxcU2VudCI=?=\n"
            + message("0");
    SourceReading reading = read(write(files.resolve("alice"), text));
    assertThat(reading.folders).containsOnlyKeys("INBOX");
    assertThat(reading.flags("0")).isEmpty();
  }

  /** A message for each list of labels, whose subject is its index. */
  private static String takeout(String... labels) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < labels.length; i++) {
      text.append("From 170" + i + "@xxx Tue Mar 05 10:00:00 +0000 2019\nX-GM-THRID: 1\n")
          .append("X-Gmail-Labels: " + labels[i] + "\n" + message(Integer.toString(i)) + "\n");
    }
    return text.toString();
  }

  private SourceReading read(String... labels) throws IOException {
    return read(write(files.resolve("All mail.mbox"), takeout(labels)));
  }

  private SourceReading read(Path path) throws IOException {
    MboxSource.Options options = new MboxSource.Options(MboxQuoting.MBOXRD, inbox, meanings);
    return SourceReading.of(notices -> new MboxSource(path, options, () -> history, notices));
  }
}
