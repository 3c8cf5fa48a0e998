package dev.staffetta.dnsrecords;

import com.google.common.net.InetAddresses;
import dev.staffetta.dmarc.DmarcPolicy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks whether published DNS records have the same effect as the expected ones. They need not be
 * identical, since most domains already have records. Pure functions; checks that need further DNS
 * queries are in {@link DnsRecordVerifier}.
 */
final class DnsRecordComparison {
  private DnsRecordComparison() {}

  /**
   * Judges what DNS has.
   *
   * @param found as a zone file has it; of TXT records the text
   * @param isWhole whether all nodes are known, so that other hosts are not ours
   */
  static DnsRecordVerdict compare(ExpectedRecordSet wanted, List<String> found, boolean isWhole) {
    return switch (wanted.purpose()) {
      case MAIL_HOSTS -> mailHosts(wanted.data(), found, isWhole);
      case ADDRESSES -> addresses(wanted.data(), found, isWhole);
      case REVERSE -> reverse(wanted.data(), found);
      case SIGNING_KEY -> signingKey(wanted.data(), found);
      case DMARC -> dmarc(found);
      case REPORTS_WANTED ->
          ofVersion(found, "v=DMARC1").isEmpty()
              ? DnsRecordVerdict.missing()
              : DnsRecordVerdict.RIGHT;
      case TLS_REPORTS -> versioned(found, "v=TLSRPTv1", "rua");
      case TLS_POLICY -> tlsPolicy(wanted.data(), found);
      case CERTIFICATE_KEY -> certificateKey(wanted.data(), found);
      case SERVICE -> service(wanted.data(), found);
      case AUTHORITIES -> authorities(wanted.data(), found);
      case SENDERS, WEB_HOST ->
          throw new IllegalArgumentException(wanted.purpose() + " takes more than a comparison");
    };
  }

  /** RFC 5321 5.1: a lower number is preferred. */
  private record Mx(int preference, String host) {
    static Mx of(String data) {
      String[] parts = data.split(" ", -1);
      return new Mx(Integer.parseInt(parts[0]), parts[1].toLowerCase(Locale.ROOT));
    }
  }

  private static DnsRecordVerdict mailHosts(
      List<String> wanted, List<String> found, boolean isWhole) {
    if (found.isEmpty()) {
      return DnsRecordVerdict.missing();
    }
    Set<String> own = wanted.stream().map(data -> Mx.of(data).host()).collect(Collectors.toSet());
    List<Mx> there = found.stream().map(Mx::of).toList();
    Set<String> missing = new HashSet<>(own);
    there.forEach(mx -> missing.remove(mx.host()));
    int best =
        there.stream()
            .filter(mx -> own.contains(mx.host()))
            .mapToInt(Mx::preference)
            .min()
            .orElse(Integer.MAX_VALUE);
    List<String> rivals =
        there.stream()
            .filter(mx -> isWhole && !own.contains(mx.host()) && mx.preference() <= best)
            .map(Mx::host)
            .toList();
    if (!rivals.isEmpty()) {
      return DnsRecordVerdict.wrong(
          "its mail goes to " + names(rivals) + ", which is not part of this cluster");
    }
    return missing.isEmpty()
        ? DnsRecordVerdict.RIGHT
        : DnsRecordVerdict.wrong(names(missing) + " gets none of its mail");
  }

  private static DnsRecordVerdict addresses(
      List<String> wanted, List<String> found, boolean isWhole) {
    if (found.isEmpty()) {
      return DnsRecordVerdict.missing();
    }
    if (wanted.isEmpty()) {
      return DnsRecordVerdict.right(
          "cannot be compared: domains.addresses does not say what it should be");
    }
    Set<String> own = canonical(wanted);
    Set<String> strange = canonical(found);
    boolean isAnyOwn = strange.stream().anyMatch(own::contains);
    strange.removeAll(own);
    if (!isAnyOwn || (isWhole && !strange.isEmpty())) {
      return DnsRecordVerdict.wrong("points to " + names(strange));
    }
    return DnsRecordVerdict.RIGHT;
  }

  private static Set<String> canonical(List<String> addresses) {
    return addresses.stream()
        .map(address -> InetAddresses.toAddrString(InetAddresses.forString(address)))
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static DnsRecordVerdict reverse(List<String> wanted, List<String> found) {
    if (found.isEmpty()) {
      return DnsRecordVerdict.missing();
    }
    return found.stream().anyMatch(wanted.get(0)::equalsIgnoreCase)
        ? DnsRecordVerdict.RIGHT
        : DnsRecordVerdict.wrong("points to " + names(found));
  }

  /** RFC 6376 3.6.1: it is the key that counts, whatever else its record says. */
  private static DnsRecordVerdict signingKey(List<String> wanted, List<String> found) {
    List<String> keys = found.stream().flatMap(text -> tag(text, "p").stream()).toList();
    if (wanted.isEmpty() || keys.isEmpty()) {
      return DnsRecordVerdict.missing();
    }
    return keys.get(0).equals(tag(wanted.get(0), "p").orElseThrow())
        ? DnsRecordVerdict.RIGHT
        : DnsRecordVerdict.wrong("it has a different key, so DKIM signatures fail");
  }

  /** RFC 9989 4.7: of two records none counts. */
  private static DnsRecordVerdict dmarc(List<String> found) {
    DnsRecordVerdict form = versioned(found, "v=DMARC1", "p");
    return form.equals(DnsRecordVerdict.RIGHT)
            && ofVersion(found, "v=DMARC1").stream()
                .allMatch(text -> tag(text, "p").flatMap(DmarcPolicy::of).isEmpty())
        ? DnsRecordVerdict.wrong("its policy (p=) must be none, quarantine or reject")
        : form;
  }

  /** RFC 8461 3.1: another id makes senders fetch the policy anew. */
  private static DnsRecordVerdict tlsPolicy(List<String> wanted, List<String> found) {
    DnsRecordVerdict form = versioned(found, "v=STSv1", "id");
    if (!form.equals(DnsRecordVerdict.RIGHT)) {
      return form;
    }
    return tag(ofVersion(found, "v=STSv1").get(0), "id").equals(tag(wanted.get(0), "id"))
        ? DnsRecordVerdict.RIGHT
        : DnsRecordVerdict.wrong("the policy has changed; senders notice only when the id changes");
  }

  private static DnsRecordVerdict versioned(List<String> found, String version, String tag) {
    List<String> records = ofVersion(found, version);
    if (records.isEmpty()) {
      return DnsRecordVerdict.missing();
    }
    if (records.size() > 1) {
      return DnsRecordVerdict.wrong("there are " + records.size() + " of them, so all are ignored");
    }
    return tag(records.get(0), tag).isPresent()
        ? DnsRecordVerdict.RIGHT
        : DnsRecordVerdict.wrong("it has no '" + tag + "='");
  }

  private static List<String> ofVersion(List<String> texts, String version) {
    return texts.stream()
        .filter(text -> text.replace(" ", "").concat(";").startsWith(version + ";"))
        .toList();
  }

  /** RFC 7672 3.1: usage 3 is the server's own key; one of 2 is an authority's, not looked at. */
  private static DnsRecordVerdict certificateKey(List<String> wanted, List<String> found) {
    if (wanted.isEmpty()) {
      return found.isEmpty()
          ? DnsRecordVerdict.right("not needed yet: the certificate is still being issued")
          : DnsRecordVerdict.wrong("its key differs from that of the certificate being issued");
    }
    if (found.isEmpty()) {
      return DnsRecordVerdict.missing();
    }
    if (found.stream().anyMatch(wanted.get(0)::equalsIgnoreCase)) {
      return DnsRecordVerdict.RIGHT;
    }
    if (found.stream().anyMatch(data -> data.startsWith("2 "))) {
      return DnsRecordVerdict.right(
          "it names a CA; whether that CA issued the certificate is not checked");
    }
    // RFC 7672 3.1: the whole certificate, or another digest, may fit too; nodes tell of one digest
    // only.
    return found.stream()
            .anyMatch(data -> data.matches("3 [01] [012] .*") && !data.startsWith("3 1 1 "))
        ? DnsRecordVerdict.unknown("only records that begin with 3 1 1 can be checked")
        : DnsRecordVerdict.wrong(
            "it has a different key: senders that check DANE will not deliver");
  }

  /** Priorities and weights are the domain's own affair. */
  private static DnsRecordVerdict service(List<String> wanted, List<String> found) {
    if (found.isEmpty()) {
      return DnsRecordVerdict.missing();
    }
    return found.stream().anyMatch(data -> place(data).equals(place(wanted.get(0))))
        ? DnsRecordVerdict.RIGHT
        : DnsRecordVerdict.wrong(
            "points to " + names(found.stream().map(DnsRecordComparison::place).toList()));
  }

  private static String place(String service) {
    String[] parts = service.toLowerCase(Locale.ROOT).split(" ", -1);
    return parts[3] + " port " + parts[2];
  }

  private static DnsRecordVerdict authorities(List<String> wanted, List<String> found) {
    if (found.isEmpty()) {
      return DnsRecordVerdict.missing();
    }
    List<String> allowed = found.stream().map(DnsRecordComparison::authority).toList();
    List<String> missing =
        wanted.stream()
            .map(DnsRecordComparison::authority)
            .filter(one -> !allowed.contains(one))
            .toList();
    return missing.isEmpty()
        ? DnsRecordVerdict.RIGHT
        : DnsRecordVerdict.wrong(names(missing) + " may issue no certificate for it");
  }

  /** RFC 8659 4.2: parameters may stand behind the domain. */
  private static String authority(String data) {
    return data.contains(" issue \"")
        ? data.replaceFirst(".* issue \"([^;\" ]*).*", "$1").toLowerCase(Locale.ROOT)
        : "";
  }

  /** Of a list of tags, without the white space in it. */
  private static Optional<String> tag(String text, String name) {
    return Arrays.stream(text.split(";", -1))
        .map(tag -> tag.replaceAll("\\s", ""))
        .filter(tag -> tag.startsWith(name + "="))
        .map(tag -> tag.substring(name.length() + 1))
        .findFirst();
  }

  /**
   * An SPF record that allows the hosts too, made of what is there (RFC 7208 5.4): what others were
   * allowed stays.
   */
  static String allowingMailHosts(String record) {
    List<String> terms = new ArrayList<>(List.of(record.strip().split(" +", -1)));
    terms.add(1, "mx");
    return String.join(" ", terms);
  }

  private static String names(Iterable<String> names) {
    return Stream.of(String.join(", ", names).split(", ", -1))
        .map(name -> name.endsWith(".") ? name.substring(0, name.length() - 1) : name)
        .sorted()
        .collect(Collectors.joining(", "));
  }
}
