package dev.staffetta.imap;

import dev.staffetta.config.ImapSettings;
import dev.staffetta.imap.search.MessageSearch;
import dev.staffetta.imap.search.NamedThreads;
import dev.staffetta.imap.search.SearchRequest;
import dev.staffetta.imap.session.Effect;
import dev.staffetta.imap.session.Input;
import dev.staffetta.imap.session.Surroundings;
import dev.staffetta.imap.session.Turn;
import dev.staffetta.imap.sort.Conversation;
import dev.staffetta.imap.sort.MessageSort;
import dev.staffetta.imap.sort.MessageThreads;
import dev.staffetta.imap.sort.SortKey;
import dev.staffetta.imap.sort.ThreadAlgorithm;
import dev.staffetta.ports.Contents;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.MailboxId;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.Notes;
import dev.staffetta.ports.OpenMailbox;
import dev.staffetta.ports.Quotas;
import dev.staffetta.ports.Spool;
import dev.staffetta.ports.UidSet;
import dev.staffetta.wire.Backchannel;
import dev.staffetta.wire.Login;
import dev.staffetta.wire.SessionInput;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.Materializer;

/**
 * The environment in which one connection's effects are executed. Mutable; used on the connection's
 * stream stage unless noted otherwise.
 */
final class ImapSurroundings implements Surroundings {
  private final ImapSettings settings;
  private final ImapPorts ports;
  private final Materializer materializer;
  private final NamedThreads named;
  private final MessageSearch search;
  private final MessageSort sort;
  private final MessageThreads threads;
  private final TakenReplies taken;
  private final Map<Long, MailboxFollower> followers = new HashMap<>();
  private final Backchannel<SessionInput<Turn>> session;

  /** The message that comes in, until it is on its way into a mailbox. */
  private Optional<Spool.Writer> message = Optional.empty();

  /** Read by whoever answers an opening. */
  private volatile boolean isClosed;

  ImapSurroundings(
      ImapSettings settings,
      ImapPorts ports,
      Materializer materializer,
      TakenReplies taken,
      Backchannel<SessionInput<Turn>> session) {
    this.settings = settings;
    this.ports = ports;
    this.materializer = materializer;
    this.named = new NamedThreads(ports.mails());
    this.search = new MessageSearch(ports.contents(), materializer);
    this.sort = new MessageSort(search, ports.contents(), materializer);
    this.threads = new MessageThreads(search, ports.contents(), materializer);
    this.taken = taken;
    this.session = session;
  }

  @Override
  public CompletionStage<Login> logIn(String user, String password, InetAddress client) {
    return Login.by(ports.accounts(), user, password, client, session);
  }

  @Override
  public Folders folders() {
    return ports.folders();
  }

  @Override
  public Quotas quotas() {
    return ports.quotas();
  }

  @Override
  public Notes notes() {
    return ports.notes();
  }

  @Override
  public Mailboxes mailboxes() {
    return ports.mailboxes();
  }

  @Override
  public Contents contents() {
    return ports.contents();
  }

  @Override
  public CompletionStage<OpenMailbox> open(
      MailboxId mailbox, Mailboxes.Access access, long subscription) {
    MailboxFollower follower =
        new MailboxFollower(subscription, mailbox, ports.mailboxes(), session::tell);
    // Only one is followed at a time.
    followers.clear();
    followers.put(subscription, follower);
    return ports
        .mailboxes()
        .open(mailbox, access, follower::on)
        .thenApply(
            open -> {
              follower.opened(open);
              if (isClosed) {
                open.close();
              }
              return open;
            });
  }

  @Override
  public Spool.Writer startMessage(boolean isBinary) {
    Spool.Writer writer =
        isBinary ? new BinaryMail(ports.spool(), materializer) : ports.spool().openMail();
    message = Optional.of(writer);
    return writer;
  }

  @Override
  public void placing(Spool.Writer writer) {
    message = Optional.empty();
  }

  @Override
  public CompletionStage<UidSet> search(SearchRequest request) {
    return named.in(request).thenCompose(search::search);
  }

  @Override
  public CompletionStage<List<Integer>> sort(SearchRequest request, List<SortKey> order) {
    return named.in(request).thenCompose(known -> sort.sort(known, order));
  }

  @Override
  public CompletionStage<List<Conversation>> thread(
      SearchRequest request, ThreadAlgorithm algorithm) {
    return named.in(request).thenCompose(known -> threads.thread(known, algorithm));
  }

  @Override
  public CompletionStage<Input.Stands> viewAt(long subscription, long modseq) {
    return followers.get(subscription).at(modseq, settings.viewTimeout());
  }

  @Override
  public CompletionStage<Effect.Taken> taken(long ticket) {
    CompletionStage<Effect.Taken> outcome = taken.of(ticket);
    taken.forget(ticket);
    return outcome;
  }

  /** The connection is gone. */
  void close() {
    isClosed = true;
    message.ifPresent(Spool.Writer::discard);
    search.close();
    sort.close();
    threads.close();
  }
}
