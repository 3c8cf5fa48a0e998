package dev.staffetta.load.provider;

import com.google.common.collect.Lists;
import dev.staffetta.client.ImapClient;
import dev.staffetta.load.aged.CopyFiller;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** One side of the comparison. Close it even if it fails to start. */
interface ProviderServer extends AutoCloseable {
  Duration REPLY_TIMEOUT = Duration.ofMinutes(1);

  /** Loopback ports; {@code imap} is only for set-up and verification. */
  record Ports(int smtp, int submissions, int imap, int imaps) {
    void fillWithAgedMail(List<Integer> accounts, ProviderMail mail)
        throws IOException, InterruptedException {
      CopyFiller.fill(
          imap,
          Lists.transform(accounts, Population::address),
          Population.PASSWORD,
          Lists.transform(accounts, mail::aged));
    }

    ImapClient login(String address) throws IOException {
      ImapClient client = new ImapClient(imap, REPLY_TIMEOUT);
      try {
        client.login(address, Population.PASSWORD);
        return client;
      } catch (IOException e) {
        client.close();
        throw e;
      }
    }
  }

  /** Starts the server in an empty directory, fills its accounts and trains its spam filter. */
  Ports start(Path directory, Environment environment) throws Exception;

  /** Its configuration and the checks that it runs. */
  List<String> description() throws IOException;

  /** How much of the requested warm-up it needs. */
  Duration warmUp(Duration requested);

  /** What its checks add to the header of an inbound message, besides SPF, DKIM and DMARC. */
  List<String> filterMarks();

  /** Whether accepted inbound mail has yet to reach a mailbox. */
  boolean hasQueuedMail() throws IOException;

  /** CPU time so far by part of the server, including processes that have exited. */
  Map<String, Long> cpuMillis() throws IOException;

  /** Persistent entities started so far, by type. */
  Map<String, Long> entityStarts() throws IOException;

  /** The PSS of all its processes. */
  long memoryBytes() throws IOException;

  @Override
  void close() throws IOException, InterruptedException;
}
