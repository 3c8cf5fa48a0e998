package dev.staffetta.inbound.correspondents;

import dev.staffetta.inbound.correspondents.ContactsCommand.AddContacts;
import dev.staffetta.inbound.correspondents.ContactsCommand.ContainsAny;
import dev.staffetta.inbound.correspondents.ContactsCommand.DistrustForwarders;
import dev.staffetta.inbound.correspondents.ContactsCommand.Forget;
import dev.staffetta.mime.MessageEnvelope;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.sharding.EntityHostFactory;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.EntitySharding;
import dev.staffetta.sharding.LocalStateCache;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records and queries the contacts of all accounts in the cluster. */
public final class ContactTracker {
  static final EntityTypeKey<ContactsCommand> TYPE =
      EntityTypeKey.create(ContactsCommand.class, "Contacts");

  private static final Logger log = LoggerFactory.getLogger(ContactTracker.class);

  /** Mail does not wait longer for it. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** Of one mail: who writes to thousands has no talk with each. */
  private static final int MAX_RECIPIENTS = 100;

  private static final CompletionStage<Done> DONE =
      CompletableFuture.completedStage(Done.getInstance());

  /** On a node: each takes up to 2 MB, and one letter to all may want all of them. */
  private static final int MAX_LISTS = 200;

  /** News of a node on their way: mail may be sent faster than they are written. */
  private static final int MAX_PENDING_UPDATES = 1_000;

  /** Between two writes of whom one owner wrote to. */
  private static final Duration WRITE_INTERVAL = Duration.ofSeconds(1);

  private final EntitySharding shards;

  private final LocalStateCache<ContactsState> atHand = new LocalStateCache<>(System::nanoTime);
  private final AtomicInteger open = new AtomicInteger();

  private final ContactUpdateBatcher recent =
      new ContactUpdateBatcher(
          this::meet,
          CompletableFuture.delayedExecutor(WRITE_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));

  private ContactTracker(EntitySharding shards) {
    this.shards = shards;
  }

  /** Makes this node ready to remember them. */
  public static ContactTracker start(EntitySharding shards, EntityHostFactory places) {
    ContactTracker book = new ContactTracker(shards);
    shards.start(
        TYPE,
        ContactsCommand.Signal.STOP,
        MAX_LISTS,
        entity -> ContactsEntity.create(entity.getEntityId(), places.of(entity), book.atHand));
    return book;
  }

  /** An account's owner sent a mail. */
  public void recordSent(AccountId owner, List<MailAddress> recipients, MessageEnvelope header) {
    recent.addContacts(
        owner,
        recipients.stream().limit(MAX_RECIPIENTS).map(ContactLookupKeys::hash).distinct().toList(),
        Stream.of(header.messageId(), header.inReplyTo())
            .flatMap(ids -> ContactLookupKeys.messageIdHashes(ids).stream())
            .distinct()
            .toList());
  }

  /** An account's owner answered a mail. */
  public void recordAnswered(AccountId owner, MessageEnvelope header) {
    recent.addContacts(
        owner,
        Stream.concat(header.from().stream(), header.effectiveReplyTo().stream())
            .flatMap(author -> ContactLookupKeys.address(author).stream())
            .map(ContactLookupKeys::hash)
            .distinct()
            .limit(MAX_RECIPIENTS)
            .toList(),
        ContactLookupKeys.messageIdHashes(header.messageId()));
  }

  /**
   * The user moved a message out of Junk: DMARC failures of the lists and forwarders that passed it
   * on are excused from now on. Nothing that a sender can cause by itself may lead here.
   */
  public CompletionStage<Done> trustForwarders(AccountId owner, ContactLookupKeys mail) {
    return mail.forwarders().isEmpty()
        ? DONE
        : tell(owner, replyTo -> new AddContacts(List.of(), List.of(), trusted(mail), replyTo));
  }

  /** The user moved a message to Junk, which takes back one {@link #trustForwarders}. */
  public CompletionStage<Done> distrustForwarders(AccountId owner, ContactLookupKeys mail) {
    return mail.forwarders().isEmpty()
        ? DONE
        : tell(owner, replyTo -> new DistrustForwarders(trusted(mail), replyTo));
  }

  private static List<String> trusted(ContactLookupKeys mail) {
    return mail.forwarders().stream().map(domain -> ContactsState.TRUSTED + domain).toList();
  }

  private void meet(AccountId owner, List<Long> addresses, List<Long> mails) {
    news(owner, replyTo -> new AddContacts(addresses, mails, List.of(), replyTo));
  }

  /** Nobody of this address has contacts any more; who gets it next begins anew. */
  public CompletionStage<Done> forget(AccountId owner) {
    recent.forget(owner);
    return tell(owner, Forget::new);
  }

  /** Which mail came back; known like contacts are. */
  public Greylist greylist() {
    return new Greylist(this);
  }

  <R> CompletionStage<R> ask(
      String owner, Function<ActorRef<EntityReply<R>>, ContactsCommand> question) {
    return shards.ask(shards.entity(TYPE, owner), question);
  }

  private void news(
      AccountId owner, Function<ActorRef<EntityReply<Done>>, ContactsCommand> command) {
    if (open.incrementAndGet() <= MAX_PENDING_UPDATES) {
      tell(owner, command).whenComplete((done, failure) -> open.decrementAndGet());
    } else {
      open.decrementAndGet();
      log.info("{}: contacts not updated, the backlog is full", owner);
    }
  }

  private CompletionStage<Done> tell(
      AccountId owner, Function<ActorRef<EntityReply<Done>>, ContactsCommand> command) {
    return shards
        .<ContactsCommand, Done>ask(shards.entity(TYPE, owner.key()), command)
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                log.info("{}: cannot update contacts: {}", owner, failure.toString());
              }
            });
  }

  /** As {@link #knows}, for what is not refused by it: the answer may be some seconds old. */
  public CompletionStage<Boolean> knowsCached(AccountId owner, ContactLookupKeys mail) {
    return atHand
        .of(owner.key())
        .map(contacts -> contacts.knows(mail.authors(), mail.answered(), trusted(mail)))
        .map(CompletableFuture::completedStage)
        .orElseGet(() -> knows(owner, mail));
  }

  /**
   * Whether an account's owner knows anything of this. Comes soon, and never fails: nothing is
   * known when nobody answers.
   */
  public CompletionStage<Boolean> knows(AccountId owner, ContactLookupKeys mail) {
    if (mail.isEmpty()) {
      return CompletableFuture.completedStage(false);
    }
    return shards
        .<ContactsCommand, Boolean>ask(
            shards.entity(TYPE, owner.key()),
            replyTo -> new ContainsAny(mail.authors(), mail.answered(), trusted(mail), replyTo))
        .toCompletableFuture()
        .copy()
        .completeOnTimeout(false, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(
            failure -> {
              log.info("{}: cannot query contacts: {}", owner, failure.toString());
              return false;
            });
  }
}
