package dev.staffetta.inbound.quarantine;

import com.google.common.base.Ascii;
import dev.staffetta.mime.EncodedWords;
import dev.staffetta.smtp.message.ServerHeaderFormatter;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;

/** The message that tells a recipient of a quarantined one. */
public final class QuarantineNotice {
  /** Where a mail client would make a link of a sender's text. */
  private static final Pattern LINK = Pattern.compile("\\.(?=[\\p{L}\\p{N}])|:(?=\\S)");

  private static final int MAX_SUBJECT_LENGTH = 80;

  private QuarantineNotice() {}

  public static ByteString of(QuarantineEntry entry) {
    String subject = Ascii.truncate(withoutLinks(entry.subject()), MAX_SUBJECT_LENGTH, "...");
    String text =
        """
        From: Mail System <postmaster@%s>
        To: Recipients:;
        Subject: %s
        Date: %s
        Message-ID: <%s@%s>
        Auto-Submitted: auto-generated
        MIME-Version: 1.0
        Content-Type: text/plain; charset=utf-8
        Content-Transfer-Encoding: 8bit

        A message was put into quarantine, because it may harm your computer.

        Sender (may be forged): %s
        Subject: %s
        Reason: %s

        If you expected it, ask your administrator to release message
        %s before %s. After that it is deleted.
        """
            .formatted(
                entry.domain(),
                EncodedWords.encode("Quarantined: " + subject),
                ServerHeaderFormatter.date(entry.received()),
                entry.id(),
                entry.domain(),
                withoutLinks(entry.from()),
                withoutLinks(entry.subject()),
                withoutLinks(entry.finding().text()),
                entry.id(),
                LocalDate.ofInstant(entry.expires(), ZoneOffset.UTC));
    return ByteString.fromString(text.replace("\n", "\r\n"), StandardCharsets.UTF_8);
  }

  private static String withoutLinks(String text) {
    return LINK.matcher(text).replaceAll("[$0]");
  }
}
