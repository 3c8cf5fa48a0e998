package dev.staffetta.smtp.client;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * What a server offers in its answer to EHLO (RFC 5321 4.1.1.1).
 *
 * @param parameters by keyword, both upper-case
 */
record EhloExtensions(Map<String, List<String>> parameters) {
  /** Of a server that knows HELO only. */
  static final EhloExtensions NONE = new EhloExtensions(Map.of());

  EhloExtensions {
    parameters = Map.copyOf(parameters);
  }

  /** Of the lines after the first. A keyword twice: all its parameters. */
  static EhloExtensions of(ServerReply reply) {
    Map<String, List<String>> parameters = new HashMap<>();
    for (String line : reply.lines().subList(1, reply.lines().size())) {
      // AUTH=LOGIN PLAIN is how some wrote it before RFC 2554.
      String[] words =
          line.replaceFirst("=", " ").strip().toUpperCase(Locale.ROOT).split("\\s+", -1);
      parameters.merge(
          words[0],
          Arrays.asList(words).subList(1, words.length),
          (a, b) -> Stream.concat(a.stream(), b.stream()).toList());
    }
    return new EhloExtensions(parameters);
  }

  private boolean has(String keyword) {
    return parameters.containsKey(keyword);
  }

  boolean hasStartTls() {
    return has("STARTTLS");
  }

  boolean hasPipelining() {
    return has("PIPELINING");
  }

  boolean hasEightBit() {
    return has("8BITMIME");
  }

  boolean hasChunking() {
    return has("CHUNKING");
  }

  boolean hasUtf8() {
    return has("SMTPUTF8");
  }

  boolean hasDsn() {
    return has("DSN");
  }

  boolean hasRequireTls() {
    return has("REQUIRETLS");
  }

  boolean hasSize() {
    return has("SIZE");
  }

  /** The largest message it takes, in octets; empty: it names none (RFC 1870 4, 0 included). */
  OptionalLong maxSize() {
    return parameters.getOrDefault("SIZE", List.of()).stream()
        .filter(text -> text.matches("[0-9]{1,18}"))
        .mapToLong(Long::parseLong)
        .filter(size -> size > 0)
        .findFirst();
  }

  /** Whether a password can be given in this way (RFC 4954). */
  boolean hasAuthMechanism(String mechanism) {
    return parameters.getOrDefault("AUTH", List.of()).contains(mechanism);
  }
}
