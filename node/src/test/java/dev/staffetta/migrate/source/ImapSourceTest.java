package dev.staffetta.migrate.source;

import static dev.staffetta.migrate.FakeImapServer.DISCONNECT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.staffetta.migrate.FakeImapServer;
import dev.staffetta.migrate.source.MailSource.Item;
import dev.staffetta.migrate.source.MailSource.Listing;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reading from servers that answer in part, refuse, throttle or disconnect. */
final class ImapSourceTest {
  private static final String LISTING = "INBOX:UID FETCH .*FLAGS.*";
  private static final String BODIES = "INBOX:UID FETCH .*BODY.PEEK\\[].*";

  private final List<String> notices = new ArrayList<>();
  private final List<Duration> pauses = new ArrayList<>();
  private final Map<Long, String> skipped = new TreeMap<>();
  private FakeImapServer oldServer;
  private ImapSource source;

  @BeforeEach
  void start() throws IOException {
    oldServer = new FakeImapServer();
    LongStream.rangeClosed(1, 25)
        .forEach(n -> oldServer.folders.get("INBOX").put(10 * n, "m" + 10 * n));
    connect(RemoteLogin.withPassword("amy", "secret", Optional.empty()));
  }

  @AfterEach
  void stop() throws IOException {
    source.close();
    oldServer.close();
  }

  @Test
  void aServerWithAMessageLimitIsReadInParts() throws IOException {
    oldServer.capabilities = "MESSAGELIMIT=10";
    oldServer.messageLimit = 10;
    assertWhole(inbox());
  }

  @Test
  void uidOnlyIsEnabledWhereOlderMessagesAreHiddenWithoutIt() throws IOException {
    oldServer.capabilities = "ENABLE UIDONLY PARTIAL MESSAGELIMIT=10";
    oldServer.messageLimit = 10;
    oldServer.visible = 10;
    assertWhole(inbox());
  }

  @Test
  void aFolderThatReachesTheLimitWithoutUidOnlyIsIncomplete() throws IOException {
    oldServer.capabilities = "MESSAGELIMIT=10";
    oldServer.visible = 10;
    assertThat(inbox().coverage().gaps()).singleElement().asString().contains("may hide older");
  }

  @Test
  void aLimitThatIsNotAnnouncedIsFoundByTheCount() throws IOException {
    oldServer.messageLimit = 10;
    change(LISTING, answer -> answer.replaceFirst("\\[MESSAGELIMIT.*]", ""));
    assertWhole(inbox());
  }

  @Test
  void aRangeThatIsRefusedAsTooLargeIsHalved() throws IOException {
    change(LISTING, answer -> answer.lines().count() > 5 ? "TAG NO [LIMIT] too many\r\n" : answer);
    assertWhole(inbox());
  }

  @Test
  void aMessageThatEndsTheListingCostsOnlyItself() throws IOException {
    change(
        LISTING,
        answer -> answer.replaceFirst("(?s)\\* 7 FETCH.*", "TAG NO [UNAVAILABLE] broken\r\n"));
    Listing listing = inbox();
    assertThat(listing.items()).hasSize(24);
    assertThat(listing.coverage().skipped())
        .extracting(Coverage.Skipped::location)
        .containsExactly("UID 70");
    assertThat(pauses).hasSize(3);
  }

  @Test
  void aFolderWhoseListingIsAlwaysRefusedIsIncompleteRatherThanEmpty() throws IOException {
    change(LISTING, answer -> "TAG BAD what\r\n");
    assertThat(inbox().coverage().gaps()).singleElement().asString().contains("refused", "what");
  }

  @Test
  void aNewMessageDoesNotMakeUpForOneThatIsNotListed() throws IOException {
    change(
        LISTING,
        answer ->
            answer.replaceFirst("\\* 7 FETCH \\(UID 70", "* 26 EXISTS\r\n* 26 FETCH (UID 300"));
    Listing listing = inbox();
    assertThat(listing.coverage().unlisted(listing.items().size())).isOne();
  }

  @Test
  void statusIsBelievedWhenExamineShowsFewer() throws IOException {
    change(".*:EXAMINE.*", answer -> answer.replace("25 EXISTS", "0 EXISTS"));
    assertThat(inbox().coverage().unlisted(0)).isEqualTo(25);
  }

  @Test
  void aMessageThatIsExpungedWhileTheFolderIsOpenedIsNotMissing() throws IOException {
    change(
        ".*:EXAMINE.*",
        answer -> {
          oldServer.folders.get("INBOX").remove(70L);
          return answer;
        });
    Listing listing = inbox();
    assertThat(listing.items()).hasSize(24);
    assertThat(listing.coverage().isComplete(24)).isTrue();
  }

  @Test
  void itemsMayComeInSeveralResponsesAndAMessageWithoutADateIsKept() throws IOException {
    change(
        LISTING,
        answer ->
            answer
                .replace("(UID 10 FLAGS (\\Seen) ", "(UID 10 FLAGS (\\Seen))\r\n* 1 FETCH (UID 10 ")
                .replaceFirst("(UID 20 FLAGS \\S+) INTERNALDATE \".*\"", "$1"));
    Listing listing = inbox();
    assertWhole(listing);
    assertThat(listing.items().get(0).original().flags()).containsExactly("\\Seen");
    assertThat(listing.items().get(0).original().internalDate()).isAfter(Instant.EPOCH);
    assertThat(notices).singleElement().asString().contains("no valid date for 1");
  }

  @Test
  void contentThatIsNilEmptyRefusedOrLongerThanAnnouncedIsSkippedWithItsReason()
      throws IOException {
    change(
        BODIES,
        answer ->
            answer
                .replaceFirst("(?s)(UID 20 BODY\\[]) .*?text\r\n", "$1 NIL")
                .replaceFirst("(?s)(UID 30 BODY\\[]) .*?text\r\n", "$1 \"\"")
                .replaceFirst("(?s)(UID 40 BODY\\[]) .*?text\r\n", "$1 {0}\r\n")
                .replaceFirst("(UID 50 BODY\\[]) \\{\\d+}", "$1 {18}")
                .replaceFirst("(?s)\\* 6 FETCH.*", "TAG NO corrupt\r\n"));
    assertThat(read(inbox())).hasSize(20);
    assertThat(skipped).containsOnlyKeys(20L, 30L, 40L, 50L, 60L);
    assertThat(skipped.get(20L)).contains("NIL");
    assertThat(List.of(skipped.get(30L), skipped.get(40L)))
        .allMatch(why -> why.contains("no content"));
    assertThat(skipped.get(50L)).contains("than it announced");
    assertThat(skipped.get(60L)).contains("corrupt");
  }

  @Test
  void exchangesEstimatedSizesAreAcceptedButItsPlaceholdersAreNot() throws IOException {
    oldServer.greeting = "The Microsoft Exchange IMAP4 service is ready.";
    oldServer
        .folders
        .get("INBOX")
        .put(30L, "Retrieval using the IMAP4 protocol failed for the following message: 30");
    change(LISTING, answer -> answer.replace("RFC822.SIZE ", "RFC822.SIZE 9"));
    assertThat(read(inbox())).hasSize(24);
    assertThat(skipped.get(30L)).contains("Exchange cannot convert");
    assertThat(notices).singleElement().asString().contains("24 messages are shorter", "UID 10");
  }

  @Test
  void throttlingIsWaitedOutAsLongAsTheServerSuggests() throws IOException {
    AtomicInteger commands = new AtomicInteger();
    change(
        ".*:(UID|EXAMINE|LIST|STATUS).*",
        answer ->
            commands.incrementAndGet() % 6 == 1
                ? "TAG BAD Request is throttled. Suggested Backoff Time: 89000 milliseconds\r\n"
                    + DISCONNECT
                : answer);
    assertWhole(inbox());
    assertThat(pauses).isNotEmpty().containsOnly(Duration.ofSeconds(89));
  }

  @Test
  void throttlingThatDoesNotEndFailsTheFolderWithoutTryingEachMessage() throws IOException {
    change(
        BODIES,
        answer ->
            "* BYE [OVERQUOTA] Account exceeded command or bandwidth limits.\r\n" + DISCONNECT);
    Listing listing = inbox();
    assertThatThrownBy(() -> read(listing))
        .hasMessageContaining("bandwidth")
        .hasMessageContaining("again later");
    assertThat(pauses).hasSize(6).isSorted();
    assertThat(skipped).isEmpty();
  }

  @Test
  void aConnectionThatIsLostInAMessageAndThenRefusedIsResumed() throws IOException {
    AtomicInteger logins = new AtomicInteger();
    oldServer.tamper =
        (command, answer) -> {
          if (command.contains("LOGIN") && logins.incrementAndGet() == 2) {
            return "TAG NO [UNAVAILABLE] busy\r\n";
          }
          return logins.get() == 1 ? answer.replace("Subject: m70", "Subj" + DISCONNECT) : answer;
        };
    assertWhole(inbox());
    assertThat(logins).hasValue(3);
  }

  @Test
  void aChangeOfUidValidityEndsTheFolder() throws IOException {
    Listing listing = inbox();
    oldServer.uidValidity = 78;
    change(BODIES, answer -> "* OK [UIDVALIDITY 78] renumbered\r\n" + answer);
    assertThatThrownBy(() -> read(listing)).hasMessageContaining("UIDVALIDITY");
  }

  @Test
  void aPartialListOfFoldersIsAProblemAndSubscribedFoldersWithMailAreStillFound()
      throws IOException {
    oldServer.folder("Work", "", "w");
    change(
        ":LIST.*",
        answer ->
            answer.replaceFirst("(?s)\\* LIST \\(\\) \"/\" \"Work.*", "TAG NO out of memory\r\n"));
    assertThat(source.folders()).hasSize(2).allMatch(folder -> folder.opener().isPresent());
    assertThat(source.problems())
        .singleElement()
        .asString()
        .contains("incomplete", "out of memory");
  }

  @Test
  void gmailsRemarkThatItThrottlesDoesNotMakeAnAnswerPartial() throws IOException {
    change(".*", answer -> answer.replace("TAG OK done", "TAG OK Success [THROTTLED]"));
    assertWhole(inbox());
    assertThat(source.problems()).isEmpty();
    assertThat(notices).isEmpty();
  }

  @Test
  void aSubscriptionInAnotherCaseDoesNotBringItsFolderTwice() throws IOException {
    oldServer.folder("Work", "", "w");
    oldServer.folder("work", "", "w");
    change(":LIST.*", answer -> answer.replaceFirst("\\* LIST .*\"work\"\r\n", ""));
    assertThat(selectableFolders()).containsExactly("INBOX", "Work");
  }

  @Test
  void theChildrenOfInboxMayBeListedInAnotherCase() throws IOException {
    oldServer.attributes.put("INBOX", "\\HasChildren");
    oldServer.folder("Inbox/Sub", "", "s");
    assertThat(selectableFolders()).containsExactly("INBOX", "Inbox/Sub");
    assertThat(notices).isEmpty();
  }

  @Test
  void aPersonalNamespaceThatIsListedOnlyByItsPrefixIsFound() throws IOException {
    oldServer.capabilities = "NAMESPACE";
    oldServer.folder("Old/2019", "", "o");
    oldServer.tamper =
        (command, answer) -> {
          if (command.endsWith("NAMESPACE")) {
            return "* NAMESPACE ((\"\" \"/\")(\"Old/\" \"/\")) NIL NIL\r\n" + answer;
          }
          return command.endsWith("\"*\"") ? answer.replaceFirst(".*Old/2019.*\r\n", "") : answer;
        };
    assertThat(selectableFolders()).containsExactly("INBOX", "Old/2019");
  }

  @Test
  void subfoldersThatTheServerRefusesToListAreAProblem() throws IOException {
    oldServer.folder("Work", "\\HasChildren", "w");
    change(":LIST .*Work/.*", answer -> "TAG NO [SERVERBUG] Internal error\r\n");
    source.folders();
    assertThat(source.problems()).singleElement().asString().contains("Work/", "Internal error");
  }

  @Test
  void anExpiredTokenIsReplacedAndTheImportContinues() throws IOException {
    AtomicInteger issued = new AtomicInteger();
    connect(RemoteLogin.withTokens("amy", user -> "t" + issued.incrementAndGet()));
    oldServer.capabilities = "AUTH=XOAUTH2 SASL-IR";
    change(
        BODIES,
        answer ->
            switch (issued.get()) {
              case 1 -> "* BYE Session invalidated - AccessTokenExpired\r\n" + DISCONNECT;
              case 2 -> "TAG BAD User is authenticated but not connected.\r\n";
              default -> answer;
            });
    assertWhole(inbox());
    assertThat(oldServer.logins).hasSize(3).endsWith("XOAUTH2 user=amy\1auth=Bearer t3\1\1");
  }

  @Test
  void oauthBearerIsPreferredAndItsErrorIsAcknowledged() throws IOException {
    connect(RemoteLogin.withTokens("a,my", user -> "token"));
    oldServer.capabilities = "AUTH=XOAUTH2 AUTH=OAUTHBEARER";
    change(":AUTHENTICATE.*", answer -> "+ e30=\r\nTAG NO [AUTHENTICATIONFAILED] bad\r\n");
    assertThatThrownBy(source::folders).hasMessageContaining("refused the login of a,my");
    assertThat(oldServer.logins)
        .containsExactly(
            "OAUTHBEARER n,a=a=2Cmy,\1host=127.0.0.1\1port="
                + oldServer.port()
                + "\1auth=Bearer token\1\1",
            "acknowledged AQ==");
  }

  @Test
  void pop3TakesTheTokenOnASecondLineAndARefusedTopIsNamed() throws Exception {
    try (ServerSocket pop3 = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CompletableFuture<List<String>> received =
          CompletableFuture.supplyAsync(
              () ->
                  converse(
                      pop3,
                      "+OK",
                      "+OK\r\nSASL PLAIN XOAUTH2\r\n.",
                      "+",
                      "+OK",
                      "-ERR",
                      "+OK\r\n1 first\r\n2 second\r\n.",
                      "+OK\r\nSubject: m10\r\n\r\n.",
                      "-ERR broken",
                      "+OK"));
      List<Item> items =
          UidlStrategy.pop3(
                  server(pop3.getLocalPort()),
                  RemoteLogin.withTokens("amy", user -> "token"),
                  notices::add)
              .assign(inbox());
      assertThat(items.get(0).original().uidl()).contains("first");
      assertThat(received.get())
          .containsSequence(
              "AUTH XOAUTH2",
              Base64.getEncoder()
                  .encodeToString("user=amy\1auth=Bearer token\1\1".getBytes(ISO_8859_1)));
      assertThat(notices).singleElement().asString().contains("refused TOP for 1");
    }
  }

  /** Sends each reply after a line from the client, and returns those lines. */
  private static List<String> converse(ServerSocket listener, String... replies) {
    try (Socket socket = listener.accept()) {
      BufferedReader in =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
      List<String> lines = new ArrayList<>();
      for (String reply : replies) {
        socket.getOutputStream().write((reply + "\r\n").getBytes(ISO_8859_1));
        Optional.ofNullable(in.readLine()).ifPresent(lines::add);
      }
      return lines;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void connect(RemoteLogin login) throws IOException {
    source = new ImapSource(server(oldServer.port()), login, false, notices::add, pauses::add);
  }

  private static RemoteServer server(int port) throws IOException {
    return new RemoteServer(
        "127.0.0.1", port, RemoteServer.Tls.NONE, RemoteServer.trust(Optional.empty()));
  }

  private void change(String commands, UnaryOperator<String> change) {
    oldServer.tamper =
        (command, answer) -> command.matches(commands) ? change.apply(answer) : answer;
  }

  private List<String> selectableFolders() throws IOException {
    return source.folders().stream()
        .filter(folder -> folder.opener().isPresent())
        .map(folder -> String.join("/", folder.levels()))
        .toList();
  }

  private Listing inbox() throws IOException {
    return source.folders().get(0).opener().orElseThrow().open();
  }

  private void assertWhole(Listing listing) throws IOException {
    assertThat(listing.coverage().isComplete(listing.items().size()))
        .as("%s", listing.coverage())
        .isTrue();
    assertThat(read(listing))
        .isEqualTo(
            oldServer.folders.get("INBOX").values().stream().map(FakeImapServer::content).toList());
  }

  private List<String> read(Listing listing) throws IOException {
    List<String> contents = new ArrayList<>();
    listing
        .reader()
        .read(
            listing.items(),
            false,
            new MailSource.ItemSink() {
              @Override
              public void accept(Item item, MailSource.Content content) throws IOException {
                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                content.writeTo(bytes);
                contents.add(bytes.toString(ISO_8859_1));
              }

              @Override
              public void skip(Item item, String reason) {
                skipped.put(item.original().uid(), reason);
              }
            });
    return contents;
  }
}
