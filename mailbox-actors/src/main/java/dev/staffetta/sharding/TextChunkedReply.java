package dev.staffetta.sharding;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.ArrayList;
import java.util.List;

/** A list of names as a {@link ChunkedReply}. */
@JsonTypeName("TextParcel")
public record TextChunkedReply(List<String> value) implements ChunkedReply<List<String>> {
  /** With names of at most 320 characters, this many fit into {@link ChunkedReply#CHUNK_BYTES}. */
  private static final int ITEMS_PER_CHUNK = 500;

  public TextChunkedReply {
    value = List.copyOf(value);
  }

  @Override
  public Header<List<String>> header() {
    return new TextHeader();
  }

  @Override
  public int parts() {
    return (value.size() + ITEMS_PER_CHUNK - 1) / ITEMS_PER_CHUNK;
  }

  @Override
  public EntityMessage chunk(int number) {
    int first = number * ITEMS_PER_CHUNK;
    return new TextChunk(value.subList(first, Math.min(first + ITEMS_PER_CHUNK, value.size())));
  }

  /** One chunk of the list. */
  @JsonTypeName("TextParcel.Texts")
  record TextChunk(List<String> texts) implements EntityMessage {
    TextChunk {
      texts = List.copyOf(texts);
    }
  }

  /** Reassembles the list from its chunks. */
  @JsonTypeName("TextParcel.TextLabel")
  record TextHeader() implements Header<List<String>> {
    @Override
    public List<String> assemble(List<EntityMessage> parts) {
      List<String> all = new ArrayList<>();
      parts.forEach(part -> all.addAll(((TextChunk) part).texts()));
      return all;
    }
  }
}
