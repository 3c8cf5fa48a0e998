package dev.staffetta.domain;

import dev.staffetta.ports.Aliases;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.Parcel;
import java.util.ArrayList;
import java.util.List;

/** A domain's aliases sent in chunks, each with a bounded number of targets. */
final class AliasesParcel implements Parcel<List<Aliases.Alias>> {
  private static final int TARGETS_IN_A_PART = 600;

  private final List<Aliases.Alias> value;

  /** The index of each part's first alias, and behind the last. */
  private final List<Integer> starts = new ArrayList<>();

  AliasesParcel(List<Aliases.Alias> value) {
    this.value = List.copyOf(value);
    int targets = TARGETS_IN_A_PART;
    for (int i = 0; i < value.size(); i++) {
      int more = 1 + value.get(i).targets().size();
      if (targets + more > TARGETS_IN_A_PART) {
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
  public Label<List<Aliases.Alias>> label() {
    return new AliasesLabel();
  }

  @Override
  public int parts() {
    return starts.size() - 1;
  }

  @Override
  public EntityMessage part(int number) {
    return new AliasesPart(value.subList(starts.get(number), starts.get(number + 1)));
  }

  /** The whole list comes of its parts. */
  record AliasesLabel() implements Label<List<Aliases.Alias>> {
    @Override
    public List<Aliases.Alias> open(List<EntityMessage> parts) {
      List<Aliases.Alias> all = new ArrayList<>();
      parts.forEach(part -> all.addAll(((AliasesPart) part).aliases()));
      return all;
    }
  }

  /** Some aliases. */
  record AliasesPart(List<Aliases.Alias> aliases) implements EntityMessage {
    AliasesPart {
      aliases = List.copyOf(aliases);
    }
  }
}
