package dev.staffetta.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.google.common.reflect.Reflection;
import dev.staffetta.core.memory.RequestMemory;
import dev.staffetta.core.model.AccountId;
import dev.staffetta.core.model.ContentId;
import dev.staffetta.core.model.MailboxId;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.ContentStore.SmallRange;
import dev.staffetta.ports.UidlTable;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.groupware.GroupwareStore;
import dev.staffetta.ports.memory.MemoryMailSystem;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ExportStreamTest {
  private static final String MISSING = "missing";

  private final ActorSystem system = ActorSystem.create("export");
  private final MemoryMailSystem mail = new MemoryMailSystem();
  private final AccountId alice = mail.addAccount("alice@example.com", "secret");
  private final MailboxId inbox = MailboxId.inboxOf(alice);
  private final Set<ContentId> swept = new HashSet<>();

  @AfterEach
  void close() {
    system.terminate();
  }

  @Test
  void eachMessageGetsItsOwnBytesWhateverItsNeighboursSizesAndFates() {
    Random random = new Random(108);
    List<String> expected = new ArrayList<>();
    for (int i = 1; i <= 300; i++) {
      int lines = random.nextInt(random.nextInt(10) == 0 ? 30_000 : 100);
      String text = "Subject: " + i + "\r\n\r\n" + (i + "\r\n").repeat(lines);
      mail.put(inbox, ByteString.fromString(text), Set.of(), Instant.EPOCH);
      boolean isSwept = random.nextInt(5) == 0;
      if (isSwept) {
        swept.add(mail.view(inbox).messages().get(i).content());
      }
      expected.add(i + " " + (isSwept ? MISSING : text));
    }

    List<String> exported = new ArrayList<>();
    for (Frame frame : export()) {
      switch (frame.type()) {
        case MESSAGE -> exported.add(frame.value(MessageInfo.class).uid() + " ");
        case DATA -> exported.add(exported.removeLast() + frame.payload().utf8String());
        case ABORT -> exported.add(frame.value(MessageInfo.class).uid() + " " + MISSING);
        default -> {}
      }
    }

    assertThat(exported).isEqualTo(expected);
  }

  private List<Frame> export() {
    ExportStream stream =
        new ExportStream(
            mail.folders(),
            mail.mailboxes(),
            Reflection.newProxy(ContentStore.class, this::withoutSweptContents),
            _ -> CompletableFuture.completedStage(UidlTable.EMPTY),
            mail.directory(),
            Reflection.newProxy(AccountDataStore.class, (_, _, _) -> fail("mail only")),
            Reflection.newProxy(GroupwareStore.class, (_, _, _) -> fail("mail only")));
    return stream
        .mailOf(alice, RequestMemory.unlimited())
        .thenCompose(frames -> frames.runWith(Sink.seq(), system))
        .toCompletableFuture()
        .join();
  }

  private Object withoutSweptContents(Object proxy, Method method, Object[] arguments)
      throws ReflectiveOperationException {
    if (arguments[1] instanceof List<?> ranges) {
      arguments[1] =
          ranges.stream()
              .map(SmallRange.class::cast)
              .map(
                  range ->
                      swept.contains(range.content())
                          ? new SmallRange(ContentId.random(), 0, 1)
                          : range)
              .toList();
    }
    return method.invoke(mail.contents(), arguments);
  }
}
