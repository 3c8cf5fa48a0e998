package dev.staffetta.jmap.submission;

import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.SpooledMessage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Presents a stored email as a spooled incoming message. */
record StoredMessageAdapter(
    JmapPorts ports, AccountId account, ContentId content, MessageSummary summary)
    implements SpooledMessage {
  @Override
  public long size() {
    return summary.size();
  }

  @Override
  public Source<ByteString, NotUsed> bytes() {
    return ports.contents().read(account, content, 0, size());
  }

  @Override
  public void release() {
    // The adapter holds no resources.
  }
}
