package dev.staffetta.ports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.ports.memory.MemoryMailSystem;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class NulStrippingWriterTest {
  @Test
  void nothingButNulIsLeftOutWhereverItStands() {
    Spool.Writer mail = new MemoryMailSystem().spool().openMail();
    for (String chunk : new String[] {"\0a", "\0\0", "", "b\0\0c", "d", "e\0"}) {
      mail.append(ByteString.fromString(chunk)).toCompletableFuture().join();
    }
    SpooledMessage message = mail.finish().toCompletableFuture().join();
    assertThat(message.inMemory().orElseThrow().utf8String()).isEqualTo("abcde");
    assertThat(mail.size()).isEqualTo(5);
  }

  @Test
  void aFileIsKeptAsItIs() {
    Spool.Writer file = new MemoryMailSystem().spool().open();
    file.append(ByteString.fromString("\0a")).toCompletableFuture().join();
    assertThat(file.finish().toCompletableFuture().join().size()).isEqualTo(2);
  }
}
