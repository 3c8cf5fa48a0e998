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
  /** A mailbox's name; empty: they are the server's. */
  String mailbox();

  /**
   * GETMETADATA.
   *
   * @param names of entries, or their beginnings
   * @param depth how many levels below each name are wanted too
   * @param longest value that is wanted, in octets
   */
  record GetMetadata(String mailbox, List<String> names, long depth, long longest)
      implements MetadataRequest {
    public GetMetadata {
      names = List.copyOf(names);
    }

    /** What is wanted of what there is, by name; an entry asked for by itself may have no value. */
    public SortedMap<String, Optional<ByteString>> selectFrom(Map<String, ByteString> entries) {
      SortedMap<String, Optional<ByteString>> wanted = new TreeMap<>();
      if (depth == 0) {
        names.stream()
            .filter(MetadataEntryNames::isEntry)
            .forEach(name -> wanted.put(name, Optional.empty()));
      }
      entries.forEach(
          (name, value) -> {
            if (names.stream().anyMatch(above -> isWithin(above, name))) {
              wanted.put(name, Optional.of(value));
            }
          });
      return wanted;
    }

    private boolean isWithin(String above, String name) {
      if (name.equals(above)) {
        return true;
      }
      return name.startsWith(above + "/")
          && name.substring(above.length()).chars().filter(c -> c == '/').count() <= depth;
    }
  }

  /**
   * SETMETADATA.
   *
   * @param values by the names of their entries; an entry without one is to go
   */
  record SetMetadata(String mailbox, Map<String, Optional<ByteString>> values)
      implements MetadataRequest {
    public SetMetadata {
      values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
    }
  }
}
