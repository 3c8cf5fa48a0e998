package dev.staffetta.imap.grammar;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandSpaceNormalizerTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      ignoreLeadingAndTrailingWhitespace = false,
      value = {
        "a NOOP  |a NOOP",
        "a  SELECT INBOX |a SELECT INBOX",
        "a FETCH  1   (FLAGS  UID)|a FETCH 1 (FLAGS UID)",
        "a STATUS x (  MESSAGES  UNSEEN ) |a STATUS x (MESSAGES UNSEEN)",
        "a SEARCH OR ( FROM \"o  p\" TO p ) ( SEEN )|a SEARCH OR (FROM \"o  p\" TO p) (SEEN)",
        "a STORE 1  +FLAGS ( )|a STORE 1 +FLAGS ()",
      })
  void extraSpacesAreIgnored(String sent, String meant) {
    assertThat(parse(sent)).isInstanceOf(ImapParseResult.Valid.class).isEqualTo(parse(meant));
  }

  @Test
  void aStringKeepsItsSpaces() {
    assertThat(parse("a LOGIN  mrc {3}\r\na  "))
        .isEqualTo(new ImapParseResult.Valid("a", new ImapCommand.Login("mrc", "a  ")));
    assertThat(parse("a LOGIN  {2}\r\n (  \" ) \""))
        .isEqualTo(new ImapParseResult.Valid("a", new ImapCommand.Login(" (", " ) ")));
  }

  @Test
  void aSyntaxErrorIsReportedAtItsPositionInTheOriginalCommand() {
    assertThat(parse("a FETCH  1 (FLAGS"))
        .isEqualTo(
            new ImapParseResult.Bad(
                Optional.of("a"), "expected a sequence set such as 2,4:7,9:* at octet 9"));
  }

  @Test
  void appendAllowsExtraSpacesBeforeItsLiteral() {
    for (String sent : new String[] {"a APPEND  x  ( \\Seen )  {3}", "a  APPEND x (\\Seen) {3+}"}) {
      assertThat(AppendCommandPrefix.read(bytes(sent), MailboxNameEncoding.UTF8))
          .isEqualTo(
              AppendCommandPrefix.read(bytes("a APPEND x (\\Seen) {3}"), MailboxNameEncoding.UTF8))
          .isInstanceOf(AppendCommandPrefix.MessageLiteral.class);
    }
    assertThat(AppendCommandPrefix.read(bytes("a APPEND  {3}"), MailboxNameEncoding.UTF8))
        .isInstanceOf(AppendCommandPrefix.OtherLiteral.class);
  }

  @Property(seed = "4711")
  void normalizationIsIdempotent(@ForAll byte[] command) {
    ByteString once = CommandSpaceNormalizer.normalize(ByteString.fromArray(command));
    assertThat(CommandSpaceNormalizer.normalize(once)).isEqualTo(once);
  }

  private static ImapParseResult parse(String text) {
    return ImapCommandParser.parse(bytes(text), MailboxNameEncoding.MODIFIED_UTF7);
  }

  private static ByteString bytes(String text) {
    return ByteString.fromString(text, StandardCharsets.ISO_8859_1);
  }
}
