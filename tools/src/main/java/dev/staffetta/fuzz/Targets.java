package dev.staffetta.fuzz;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/** The fuzz targets by name, and their corpora. */
final class Targets {
  /** Relative to the module. Each target has a dictionary here, and may have a folder of inputs. */
  private static final Path CORPORA = Path.of("src", "main", "resources", "fuzz");

  static final ImmutableMap<String, FuzzTarget> ALL =
      ImmutableMap.<String, FuzzTarget>builder()
          .put("smtp", new SmtpTarget())
          .put("smtp-client", new SmtpClientTarget())
          .put("imap", new ImapTarget())
          .put("pop3", new Pop3Target())
          .put("managesieve", new ManageSieveTarget())
          .put("mime", new MimeTarget())
          .put("stored-message", new StoredMessageTarget())
          .put("jmap", new JmapTarget())
          .put("dav", new DavTarget())
          .put("sieve", new SieveTarget())
          .put("authentication", new AuthenticationTarget())
          .put("feedback-report", new FeedbackReportTarget())
          .put("ical", new CalendarTarget())
          .put("imip", new ImipTarget())
          .put("dmarc-report", new DmarcReportTarget())
          .put("vcard", new VCardTarget())
          .put("contact-csv", new ContactCsvTarget())
          .put("csv", new CsvTarget())
          .buildOrThrow();

  private Targets() {}

  static FuzzTarget named(String name) {
    FuzzTarget target = ALL.get(name);
    if (target == null) {
      throw new IllegalArgumentException("no target " + name + "; there are " + ALL.keySet());
    }
    return target;
  }

  /** A target's seeds and past findings, by name. */
  static Map<String, byte[]> corpus(String name) throws IOException {
    Map<String, byte[]> inputs = new TreeMap<>();
    for (ByteString seed : named(name).borrowedSeeds()) {
      inputs.put("borrowed-" + inputs.size(), seed.toArray());
    }
    Path corpus = CORPORA.resolve(name);
    try (Stream<Path> files = Files.exists(corpus) ? Files.list(corpus) : Stream.empty()) {
      for (Path file : files.toList()) {
        inputs.put(file.getFileName().toString(), Files.readAllBytes(file));
      }
    }
    return inputs;
  }

  /** A target's dictionary in libFuzzer's format, with marks for {@link Repetitions}. */
  static List<String> dictionary(String name) throws IOException {
    List<String> words =
        new ArrayList<>(
            Splitter.onPattern("\\s+")
                .omitEmptyStrings()
                .splitToList(
                    Files.readString(
                        CORPORA.resolve(name + ".words"), StandardCharsets.ISO_8859_1)));
    words.addAll(List.of("~#", "~n", "}~", "~{40:", "~{5000:"));
    for (int length : new int[] {1, 2, 3, 4, 6, 12, 30}) {
      words.add("~{4000," + length + ":");
    }
    words.addAll(List.of("~{200000,1:", "~{200000,2:"));
    return words.stream()
        .map(
            word ->
                '"'
                    + HexFormat.of().withPrefix("\\x").formatHex(Inputs.bytes(word).toArray())
                    + '"')
        .toList();
  }
}
