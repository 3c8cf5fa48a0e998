package dev.staffetta.imap.metadata;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.pekko.util.ByteString;

/** A client's request to read or change annotations (RFC 5464 4.2, 4.3). */
public sealed interface MetadataRequest {
  /** The mailbox name; empty for server annotations. */
  String mailbox();

  /**
   * GETMETADATA.
   *
   * @param names entry names or prefixes
   * @param depth how many levels below each name are included
   * @param longest the MAXSIZE option: the largest value to return, in octets
   */
  record GetMetadata(String mailbox, List<String> names, long depth, long longest)
      implements MetadataRequest {
    public GetMetadata {
      names = List.copyOf(names);
    }

    /**
     * Selects the requested entries by name. At depth 0, a requested entry that does not exist maps
     * to an empty value.
     */
    public SortedMap<String, Optional<ByteString>> selectFrom(Map<String, ByteString> entries) {
      SortedMap<String, Optional<ByteString>> selected = new TreeMap<>();
      if (depth == 0) {
        names.stream()
            .filter(MetadataEntryNames::isEntry)
            .forEach(name -> selected.put(name, Optional.empty()));
      }
      entries.forEach(
          (name, value) -> {
            if (names.stream().anyMatch(prefix -> isWithin(prefix, name))) {
              selected.put(name, Optional.of(value));
            }
          });
      return selected;
    }

    private boolean isWithin(String prefix, String name) {
      if (name.equals(prefix)) {
        return true;
      }
      return name.startsWith(prefix + "/")
          && name.substring(prefix.length()).chars().filter(c -> c == '/').count() <= depth;
    }
  }

  /**
   * SETMETADATA.
   *
   * @param values by entry name; an empty value removes the entry
   */
  record SetMetadata(String mailbox, Map<String, Optional<ByteString>> values)
      implements MetadataRequest {
    public SetMetadata {
      values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
    }
  }
}
