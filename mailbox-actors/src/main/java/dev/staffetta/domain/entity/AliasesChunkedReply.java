package dev.staffetta.domain.entity;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.ports.Aliases;
import dev.staffetta.sharding.ChunkedReply;
import dev.staffetta.sharding.EntityMessage;
import java.util.ArrayList;
import java.util.List;

/** A domain's aliases sent in chunks, each with a bounded number of targets. */
@JsonTypeName("AliasesParcel")
final class AliasesChunkedReply implements ChunkedReply<List<Aliases.Alias>> {
  private static final int TARGETS_PER_CHUNK = 600;

  private final List<Aliases.Alias> value;

  /** The index of each part's first alias, and behind the last. */
  private final List<Integer> starts = new ArrayList<>();

  AliasesChunkedReply(List<Aliases.Alias> value) {
    this.value = List.copyOf(value);
    int targets = TARGETS_PER_CHUNK;
    for (int i = 0; i < value.size(); i++) {
      int more = 1 + value.get(i).targets().size() + value.get(i).policy().senders().size();
      if (targets + more > TARGETS_PER_CHUNK) {
        starts.add(i);
        targets = 0;
      }
      targets += more;
    }
    starts.add(value.size());
  }

  @Override
  public List<Aliases.Alias> value() {
    return value;
  }

  @Override
  public Header<List<Aliases.Alias>> header() {
    return new AliasesHeader();
  }

  @Override
  public int parts() {
    return starts.size() - 1;
  }

  @Override
  public EntityMessage chunk(int number) {
    return new AliasesChunk(value.subList(starts.get(number), starts.get(number + 1)));
  }

  /** The whole list comes of its parts. */
  @JsonTypeName("AliasesParcel.AliasesLabel")
  record AliasesHeader() implements Header<List<Aliases.Alias>> {
    @Override
    public List<Aliases.Alias> assemble(List<EntityMessage> parts) {
      List<Aliases.Alias> all = new ArrayList<>();
      parts.forEach(part -> all.addAll(((AliasesChunk) part).aliases()));
      return all;
    }
  }

  /** Some aliases. */
  @JsonTypeName("AliasesParcel.AliasesPart")
  record AliasesChunk(List<Aliases.Alias> aliases) implements EntityMessage {
    AliasesChunk {
      aliases = List.copyOf(aliases);
    }
  }
}
