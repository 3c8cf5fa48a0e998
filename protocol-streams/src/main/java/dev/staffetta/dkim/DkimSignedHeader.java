package dev.staffetta.dkim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * A message header prepared for DKIM: yields the octets that each signature covers (RFC 6376 3.7).
 */
final class DkimSignedHeader {
  private final Map<String, List<DkimHeaderField>> byName = new HashMap<>();

  DkimSignedHeader(List<DkimHeaderField> fields) {
    for (DkimHeaderField field : fields) {
      byName.computeIfAbsent(field.name(), name -> new ArrayList<>()).add(field);
    }
  }

  /** How many fields of this name there are. */
  int count(String name) {
    return byName.getOrDefault(name, List.of()).size();
  }

  /**
   * The fields that are named, the last of a name first, then the signature itself.
   *
   * @param names lower-case
   * @param signature whose {@code b=} is empty
   * @param own the same as it stands in this header, where it does: it does not sign itself twice
   * @param form how a field is written, without CRLF
   */
  byte[] octets(
      List<String> names,
      DkimHeaderField signature,
      DkimHeaderField own,
      Function<DkimHeaderField, String> form) {
    StringBuilder signed = new StringBuilder();
    Map<String, Integer> left = new HashMap<>();
    for (String name : names) {
      List<DkimHeaderField> all = byName.getOrDefault(name, List.of());
      int next = left.getOrDefault(name, all.size()) - 1;
      if (next >= 0 && isSame(all.get(next), own)) {
        next--;
      }
      if (next >= 0) {
        signed.append(form.apply(all.get(next))).append("\r\n");
      }
      left.put(name, Math.max(next, 0));
    }
    return DkimHeaderField.octets(signed.append(form.apply(signature)));
  }

  /** Another field may have the same text. */
  @SuppressWarnings("ReferenceEquality")
  private static boolean isSame(DkimHeaderField field, DkimHeaderField own) {
    return field == own;
  }
}
