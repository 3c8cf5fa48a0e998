package dev.staffetta.migrate.source;

import static dev.staffetta.migrate.source.SourceReading.message;
import static dev.staffetta.migrate.source.SourceReading.octets;
import static dev.staffetta.migrate.source.SourceReading.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MboxSourceTest {
  private static final String DATED = "From ben@example.org Wed Mar  6 11:00:00 2019\n";
  private static final String MAILMAN = "From ben at example.org  Wed Mar  6 11:00:00 2019\n";
  private static final List<String> THREE = List.of(message("1"), message("2"), message("3"));

  @TempDir Path files;

  @Test
  void eachFormOfSeparatorSplitsWithOrWithoutAnEmptyLineBeforeIt() throws IOException {
    for (String separator :
        List.of(
            DATED,
            MAILMAN,
            "From \n",
            "From\n",
            "From - \n",
            "From MAILER-DAEMON\n",
            "From ben\n",
            "From Ben Smith\n",
            "From  Wed Mar  6 11:00:00 2019\n",
            "From - Mi Mär 06 11:00:00 2019\n",
            "From ben@example.org Wed, 6 Mar 2019 11:00:00 +0000\n",
            "From ben@example.org 2019-03-06T11:00:00Z\n",
            "From ???@??? Wed Mar 06 11:00:00 2019\n")) {
      for (String gap : List.of("\n", "")) {
        SourceReading reading = read(mbox(separator, gap));
        assertThat(reading.contents()).as(separator).isEqualTo(THREE);
        assertThat(reading.notices).as(separator).isEmpty();
      }
    }
  }

  @Test
  void formsMayChangeWithinAFileAndTheSeparatorsDateCounts() throws IOException {
    SourceReading reading =
        read(DATED + message("1") + "From \n" + message("2") + MAILMAN + message("3"));
    assertThat(reading.inbox())
        .extracting(mail -> mail.original().internalDate())
        .containsExactly(
            Instant.parse("2019-03-06T11:00:00Z"),
            Instant.parse("2019-03-05T10:00:00Z"),
            Instant.parse("2019-03-06T11:00:00Z"));
  }

  @Test
  void filesThatWereJoinedCarelesslyAreSplit() throws IOException {
    String second = DATED + message("2");
    assertThat(
            read(DATED + message("1").strip() + second + "\uFEFF" + DATED + message("3"))
                .contents())
        .isEqualTo(THREE);
    assertThat(read("\n \n" + mbox(DATED + "\n", "\n")).contents()).isEqualTo(THREE);
  }

  @Test
  void anUnquotedFromLineInABodySplitsNothing() throws IOException {
    for (String separator : List.of(DATED, "From \n")) {
      for (String text :
          List.of(
              "From now on\nwe meet here.\n",
              "From \nhere on\n",
              "From - \n\n",
              "From ben@example.org\nI heard it.\n",
              "From ben at example.org I got this:\nSubject: hello\n",
              "From the log:\n" + message("inner"),
              "From 10:00 to 12:00 in 2019\nDate: to be agreed\n",
              DATED + "is what a separator looks like.\n",
              "From " + "1a".repeat(20) + " Mon Sep 17 00:00:00 2001\n" + message("[PATCH]"))) {
        String first = message("1") + "\n" + text + "end\n";
        assertThat(read(separator + first + "\n" + separator + message("2")).contents())
            .as(text)
            .containsExactly(first, message("2"));
      }
    }
  }

  @Test
  void aLineThatMightHaveBeenASeparatorIsNamed() throws IOException {
    String first = DATED + message("1") + "\n";
    assertThat(read(first + DATED + "no header\n").notices)
        .singleElement()
        .asString()
        .contains("resembles a separator", "byte " + (first.length() + 2));
  }

  @Test
  void anAttachedMboxStaysInItsPartButATruncatedMultipartEnds() throws IOException {
    String head = "Subject: parts\nContent-Type: multipart/mixed;\n boundary=\"b1\"\n\n--b1\n\n";
    String whole = head + mbox(DATED, "\n") + "--b1--\n";
    assertThat(
            read(DATED + head + "cut\n\n" + DATED + whole + "\n" + DATED + message("3")).contents())
        .containsExactly(head + "cut\n", whole, message("3"));
  }

  @Test
  void aSeparatorThatIsKeptWithinAMimePartIsNamed() throws IOException {
    String cut = DATED + "Subject: cut\nContent-Type: multipart/mixed; boundary=b1\n\n--b1\n\n";
    assertThat(read(cut + DATED + message("2") + "--b1--\n").notices)
        .singleElement()
        .asString()
        .contains("resembles a separator", "byte " + cut.length());
  }

  @Test
  void gzipMembersAreJoinedButOtherDataAfterThemIsNotIgnored() throws IOException {
    byte[] gzip = SourceReading.variants(mbox(DATED, "\n")).get("gzip");
    Path file = write(files.resolve("mbox.gz"), Bytes.concat(gzip, gzip, new byte[2000]));
    assertThat(read(file).contents()).hasSize(6);
    for (String rest : List.of(DATED + message("4"), "\u001f\u008b\b", "\0".repeat(2000) + "x")) {
      write(file, Bytes.concat(gzip, octets(rest)));
      assertThatThrownBy(() -> read(file)).hasMessageContaining("after its gzip data");
    }
  }

  @Test
  void filesThatMacOsAndDovecotKeepBesideTheMailFailNothing() throws IOException {
    write(files.resolve("Sent.mbox/mbox"), DATED + message("1"));
    write(files.resolve("._Sent.mbox"), octets("\0\5\26\7\0\2\0\0Mac OS X        "));
    write(files.resolve("dovecot-acl-list"), "1551780000 Sent\n");
    SourceReading reading = read(files);
    assertThat(reading.folders).containsOnlyKeys("Sent");
    assertThat(reading.errors).isEmpty();
  }

  @Test
  void aContentLengthCountsOnlyWhereASeparatorFollowsIt() throws IOException {
    String inner = DATED + "Subject: inner\n\ntext\n";
    String last = "\n" + DATED + message("2");
    SourceReading right =
        read(DATED + "Subject: 1\nContent-Length: " + inner.length() + "\n\n" + inner + last);
    assertThat(right.contents()).containsExactly("Subject: 1\n\n" + inner, message("2"));
    assertThat(right.notices).singleElement().asString().contains("resembles a separator");
    for (String wrong : List.of("0", "2", "20", "99999", "-5", "many")) {
      assertThat(
              read(DATED + "Subject: 1\nContent-Length: " + wrong + "\n\ntext\n" + last).contents())
          .as(wrong)
          .containsExactly("Subject: 1\n\ntext\n", message("2"));
    }
  }

  @Test
  void otherLineEndsEncodingsAndGzipGiveTheSameMessages() throws IOException {
    for (Map.Entry<String, byte[]> variant : SourceReading.variants(mbox(DATED, "\n")).entrySet()) {
      assertThat(read(write(files.resolve("mbox"), variant.getValue())).contents())
          .as(variant.getKey())
          .isEqualTo(THREE);
    }
  }

  @Test
  void aFileInAnotherFormatIsRefusedWithItsCause() throws IOException {
    byte[] gzip = SourceReading.variants(mbox(DATED, "\n")).get("gzip");
    Map<String, byte[]> causes =
        Map.of(
            "ZIP", octets("PK\3\4" + mbox(DATED, "")),
            "tar", octets("x".repeat(257) + "ustar\0" + mbox(DATED, "")),
            "PST", octets("!BDN...."),
            "import eml", octets(message("1")),
            "Apple Mail", octets("70   \n" + message("1")),
            "precedes the first message", octets("My mail\n" + mbox(DATED, "\n")),
            "neither with a 'From ' line", octets("From here on, prose.\n"),
            "nor with a header", new byte[9000],
            "Unexpected end", Arrays.copyOf(gzip, gzip.length - 12));
    for (Map.Entry<String, byte[]> cause : causes.entrySet()) {
      Path file = write(files.resolve("file"), cause.getValue());
      assertThatThrownBy(() -> read(file)).hasMessageContaining(cause.getKey());
    }
    assertThat(read("").inbox()).isEmpty();
  }

  @Test
  void mailThatThunderbirdDeletedIsCountedAndLeftOut() throws IOException {
    SourceReading reading =
        read(
            thunderbird("0009", "gone")
                + thunderbird("0001", "stays")
                + thunderbird("100B", "too"));
    assertThat(reading.subjects()).isEqualTo(Map.of("INBOX", List.of("stays")));
    assertThat(reading.coverage.get("INBOX").leftOutCount()).isEqualTo(2);
  }

  @Test
  void aMessageIsStillRecognizedAfterItsDeletedCopyWasCompactedAway() throws IOException {
    Set<Long> imported =
        read(thunderbird("0009", "a") + thunderbird("0001", "a")).fingerprints().get("INBOX");
    Path compacted = write(files.resolve("mbox"), thunderbird("0001", "a"));
    assertThat(read(compacted, imported).fingerprints()).containsEntry("INBOX", imported);
  }

  /** The numbers are those that release 0.2.0 stores for these files. */
  @Test
  void messagesImportedByThePreviousReleaseAreRecognized() throws IOException {
    assertThat(read(mbox(DATED, "\n")).fingerprints().get("INBOX"))
        .containsExactlyInAnyOrder(
            5156986984702831994L, -4166286411776328234L, 480252754029465239L);
    long joined = -2192840028894799374L;
    Path file = write(files.resolve("mbox"), mbox(MAILMAN, "\n"));
    assertThat(read(file, Set.of(joined)).inbox())
        .extracting(mail -> mail.original().fingerprint() == joined)
        .containsExactly(true, false, false);
  }

  @Test
  void theNameOfAnExportsDataDirectoryIsAFolderElsewhere() throws IOException {
    write(files.resolve("staffetta.data/x"), DATED + message("kept"));

    assertThat(read(files).folders).containsKey("staffetta.data/x");
  }

  @Test
  void aDirectoryAccountsForEachOfItsFiles(@TempDir Path outside) throws IOException {
    for (String name : List.of("Inbox", "Inbox.sbd/Sub", "Apple.mbox/mbox", ".hidden", "Q1.dat")) {
      write(files.resolve(name), DATED + message(name));
    }
    write(files.resolve("2019.txt.gz"), SourceReading.variants(DATED + message("gz")).get("gzip"));
    for (String name :
        List.of("Inbox.msf", "Online.msf", "README.txt", "Apple.mbox/table_of_contents")) {
      write(files.resolve(name), "something else\n");
    }
    write(files.resolve("Damaged"), "junk\n" + DATED + message("lost"));
    write(files.resolve("old.zip"), octets("PK\3\4"));
    Files.createSymbolicLink(files.resolve("Linked"), write(outside.resolve("a"), DATED));
    Files.createSymbolicLink(files.resolve("Alias"), files.resolve("Inbox"));

    SourceReading reading = read(files);

    assertThat(reading.folders)
        .containsOnlyKeys("Inbox", "Inbox/Sub", "Apple", ".hidden", "Q1.dat", "2019.txt");
    assertThat(reading.errors).hasSize(3);
    assertThat(String.join("\n", reading.errors)).contains("Damaged", "old.zip", "Linked");
    assertThat(String.join("\n", reading.notices))
        .contains("README.txt", "Online.msf", "Alias")
        .doesNotContain("Inbox.msf");
    assertThat(read(files.resolve("Apple.mbox")).folders).containsOnlyKeys("INBOX");
  }

  private static String mbox(String separator, String gap) {
    return THREE.stream().map(one -> separator + one + gap).collect(Collectors.joining());
  }

  private static String thunderbird(String status, String subject) {
    return "From \nX-Mozilla-Status: " + status + "\n" + message(subject) + "\n";
  }

  private SourceReading read(String text) throws IOException {
    return read(write(files.resolve("mbox"), text));
  }

  private static SourceReading read(Path path) throws IOException {
    return read(path, Set.of());
  }

  private static SourceReading read(Path path, Set<Long> imported) throws IOException {
    MboxSource.Options options = new MboxSource.Options(MboxQuoting.MBOXRD, "INBOX", Map.of());
    return SourceReading.of(notices -> new MboxSource(path, options, Map::of, notices), imported);
  }
}
