package dev.staffetta.mailbox;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.model.MailboxView;
import dev.staffetta.model.MessageSegment;
import dev.staffetta.model.MessageTable;
import dev.staffetta.sharding.ChunkedReply;
import dev.staffetta.sharding.EntityMessage;
import java.util.ArrayList;
import java.util.List;

/** A mailbox view sent in chunks of a few message segments each. */
@JsonTypeName("ViewParcel")
record MailboxViewChunkedReply(MailboxView value) implements ChunkedReply<MailboxView> {
  /** A full segment takes some 25 to 40 KB, or 300 KB if each message has different keywords. */
  static final int SEGMENTS_PER_CHUNK = 3;

  @Override
  public Header<MailboxView> header() {
    return new ViewHeader(headOf(value));
  }

  @Override
  public int parts() {
    return chunkCount(value.messages());
  }

  @Override
  public EntityMessage chunk(int number) {
    return chunkOf(value.messages(), number);
  }

  static int chunkCount(MessageTable table) {
    return (table.segments().size() + SEGMENTS_PER_CHUNK - 1) / SEGMENTS_PER_CHUNK;
  }

  static ViewChunk chunkOf(MessageTable table, int number) {
    List<MessageSegment> segments = table.segments();
    int first = number * SEGMENTS_PER_CHUNK;
    return new ViewChunk(
        segments.subList(first, Math.min(first + SEGMENTS_PER_CHUNK, segments.size())));
  }

  static MailboxView headOf(MailboxView view) {
    return view.withMessages(MessageTable.EMPTY);
  }

  static MailboxView open(MailboxView head, List<EntityMessage> parts) {
    List<MessageSegment> segments = new ArrayList<>();
    parts.forEach(part -> segments.addAll(((ViewChunk) part).segments()));
    return head.withMessages(MessageTable.ofSegments(segments));
  }

  /**
   * Reassembles a view from its chunks.
   *
   * @param head the view without messages
   */
  @JsonTypeName("ViewParcel.ViewLabel")
  record ViewHeader(MailboxView head) implements Header<MailboxView> {
    @Override
    public MailboxView assemble(List<EntityMessage> parts) {
      return MailboxViewChunkedReply.open(head, parts);
    }
  }

  /** One chunk of message segments. */
  @JsonTypeName("ViewParcel.ViewPart")
  record ViewChunk(List<MessageSegment> segments) implements EntityMessage {
    ViewChunk {
      segments = List.copyOf(segments);
    }
  }
}
