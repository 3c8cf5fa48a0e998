package dev.staffetta.fulltext;

import dev.staffetta.fulltext.IndexBlockStore.StoredBlock;
import dev.staffetta.mailbox.ShardedMailboxes;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Brings a partition's search index up to date with the messages in this node's replica. It scans
 * the latest references to contents, and reads an account's own mailboxes at its first search and
 * every few hours, which also detects deleted messages. Used by one thread, which may block.
 */
final class PartitionIndexUpdater {
  /** So many mails wait for a block; until then they are read when somebody searches. */
  private static final int MIN_BLOCK_MESSAGES = 128;

  /** A block with fewer mails is made anew with others, when there are so many of them. */
  private static final int SMALL_BLOCK_MESSAGES = 1024;

  /** Not one with more bytes: it may have as many words as a block holds. */
  private static final int SMALL_BYTES = 512 * 1024;

  private static final int MAX_SMALL_BLOCKS = 8;

  private static final Duration FULL_SCAN_INTERVAL = Duration.ofHours(6);

  /** A message may come into a mailbox so long after its content was given an id. */
  private static final Duration OVERLAP = Duration.ofHours(2);

  /** Of a block, so much may be gone: one part in so many. */
  private static final int DELETED_SHARE_DIVISOR = 10;

  /** And after so long nothing may. */
  private static final Duration PURGE_DELETED_AFTER = Duration.ofDays(30);

  private static final int KEYS_PER_READ = 10_000;

  /** So many mails may wait, of all accounts together: some 16 MB in memory. */
  private static final int MAX_WAITING = 200_000;

  private static final String MAILBOX = ShardedMailboxes.TYPE.name() + "|";

  private final ReplicaReader replica;
  private final IndexBlockStore files;
  private final MessageIndexer maker;
  private final BooleanSupplier hasRoom;
  private final Function<AccountId, List<ContentId>> contentsOf;

  /** Mails that are in no block, by their accounts. */
  private final Map<AccountId, TreeSet<ContentId>> waiting = new HashMap<>();

  /** When all messages of each account were last compared with its blocks. */
  private Map<AccountId, Instant> compared = Map.of();

  private Instant last = Instant.EPOCH;

  /**
   * @param contentsOf the contents of an account's messages, ascending, each once
   * @param hasRoom whether there is room on the disk for another block
   */
  PartitionIndexUpdater(
      ReplicaReader replica,
      Function<AccountId, List<ContentId>> contentsOf,
      IndexBlockStore files,
      MessageIndexer maker,
      BooleanSupplier hasRoom) {
    this.replica = replica;
    this.contentsOf = contentsOf;
    this.files = files;
    this.maker = maker;
    this.hasRoom = hasRoom;
  }

  /** Indexes the messages of these accounts that are in no block. */
  void update(Set<AccountId> accounts, Instant now) throws InterruptedException {
    Map<AccountId, Instant> recent = new HashMap<>(compared);
    recent.keySet().retainAll(accounts);
    // A clock that was put back says nothing of what has come since.
    recent
        .values()
        .removeIf(time -> time.plus(FULL_SCAN_INTERVAL).isBefore(now) || now.isBefore(last));
    waiting.keySet().retainAll(accounts);
    // A pass that fails counts for no account.
    compared = Map.of();
    try {
      if (!recent.isEmpty()) {
        Pass pass = new Pass(recent.keySet());
        pass.scanAll(ContentId.firstOf(last.minus(OVERLAP)));
        for (AccountId account : recent.keySet()) {
          pass.finish(account, false, now);
        }
      }
      for (AccountId account : accounts) {
        if (recent.putIfAbsent(account, now) == null) {
          new Pass(Set.of(account)).compare(account, now);
        }
      }
    } catch (DamagedBlockException e) {
      // It was whole when it was opened. The next look opens all anew, and takes it away.
      files.invalidateCache();
      throw e;
    }
    compared = recent;
    last = now;
  }

  /**
   * The blocks of an account as a pass began.
   *
   * @param met which mails of each were met
   */
  private record AccountBlocks(
      List<StoredBlock> blocks, IndexedMessageLocator places, List<BitSet> met) {
    static AccountBlocks of(List<StoredBlock> blocks) {
      return new AccountBlocks(
          blocks,
          new IndexedMessageLocator(blocks.stream().map(one -> one.block().lazyIds()).toList()),
          blocks.stream().map(block -> new BitSet()).toList());
    }
  }

  /** One look at what refers to contents. */
  private final class Pass {
    private final Map<AccountId, AccountBlocks> shelves = new HashMap<>();

    private final Map<String, AccountId> accounts = new HashMap<>();
    private AccountId lastAccount = new AccountId("nobody@invalid");
    private ContentId lastMail = new ContentId(0, 0);

    Pass(Set<AccountId> wanted) {
      wanted.forEach(account -> accounts.put(account.key(), account));
    }

    /** Meets all messages of one account. Rests as long as it reads: there may be many accounts. */
    void compare(AccountId account, Instant now) throws InterruptedException {
      long start = System.nanoTime();
      List<ContentId> contents = contentsOf.apply(account);
      TimeUnit.NANOSECONDS.sleep(System.nanoTime() - start);
      for (ContentId content : contents) {
        meet(account, content);
      }
      finish(account, true, now);
      writeMost();
    }

    void scanAll(ContentId first) throws InterruptedException {
      KeyRange rest = StoreKeys.referencesFrom(first);
      List<byte[]> keys = firstKeys(rest);
      while (!keys.isEmpty()) {
        for (byte[] key : keys) {
          String entity = StoreKeys.ownerOf(key);
          if (entity.startsWith(MAILBOX)) {
            AccountId account =
                accounts.get(entity.substring(MAILBOX.length(), entity.lastIndexOf('/')));
            if (account != null) {
              meet(account, StoreKeys.contentOf(key));
            }
          }
        }
        writeMost();
        rest = rest.after(keys.get(keys.size() - 1));
        keys = firstKeys(rest);
      }
    }

    /** Rests as long as it reads: there may be many millions. */
    private List<byte[]> firstKeys(KeyRange range) throws InterruptedException {
      long start = System.nanoTime();
      List<byte[]> keys = replica.firstKeys(range, KEYS_PER_READ);
      TimeUnit.NANOSECONDS.sleep(System.nanoTime() - start);
      return keys;
    }

    /** Who has a mail in several mailboxes is told it several times, one after the other. */
    private void meet(AccountId account, ContentId mail) throws InterruptedException {
      if (account.equals(lastAccount) && mail.equals(lastMail)) {
        return;
      }
      lastAccount = account;
      lastMail = mail;
      AccountBlocks shelf = shelf(account);
      long place = shelf.places().of(mail);
      if (place >= 0) {
        shelf.met().get(IndexedMessageLocator.block(place)).set(IndexedMessageLocator.mail(place));
        return;
      }
      TreeSet<ContentId> mails = waiting.computeIfAbsent(account, unmet -> new TreeSet<>());
      mails.add(mail);
      if (mails.size() >= SearchIndexBlockWriter.MAX_MAILS) {
        write(account, List.of());
      }
    }

    private AccountBlocks shelf(AccountId account) {
      return shelves.computeIfAbsent(account, unmet -> AccountBlocks.of(files.of(account)));
    }

    /** Has blocks made: of what waits, and of small ones and those of which much is gone. */
    void finish(AccountId account, boolean isWhole, Instant now) throws InterruptedException {
      if (!isWhole && !shelves.containsKey(account)) {
        return; // It got no mail, and there may be thousands such.
      }
      List<StoredBlock> anew = new ArrayList<>();
      List<StoredBlock> small = new ArrayList<>();
      AccountBlocks shelf = shelf(account);
      for (int i = 0; i < shelf.blocks().size(); i++) {
        StoredBlock block = shelf.blocks().get(i);
        int gone = isWhole ? block.block().size() - shelf.met().get(i).cardinality() : 0;
        if (gone > 0 && isTooMuch(gone, block, now)) {
          anew.add(block);
        } else if (block.block().size() < SMALL_BLOCK_MESSAGES
            && block.block().bytes() < SMALL_BYTES) {
          small.add(block);
        }
      }
      if (small.size() >= MAX_SMALL_BLOCKS) {
        anew.addAll(small);
      }
      TreeSet<ContentId> mails = waiting.computeIfAbsent(account, unmet -> new TreeSet<>());
      for (StoredBlock block : anew) {
        BitSet met = shelf.met().get(shelf.blocks().indexOf(block));
        IndexBlockIds ids = block.block().ids();
        for (int i = 0; i < ids.size(); i++) {
          if (!isWhole || met.get(i)) {
            mails.add(ids.id(i));
          }
        }
      }
      if (!anew.isEmpty() || mails.size() >= MIN_BLOCK_MESSAGES) {
        write(account, anew);
      }
    }

    /** When a file is from the future, nobody knows how old it is. */
    private boolean isTooMuch(int gone, StoredBlock block, Instant now) {
      return gone * DELETED_SHARE_DIVISOR >= block.block().size()
          || block.writtenAt().plus(PURGE_DELETED_AFTER).isBefore(now)
          || block.writtenAt().minus(OVERLAP).isAfter(now);
    }
  }

  /** Writes down what waits of those who have most of it, until it is no more than may wait. */
  private void writeMost() throws InterruptedException {
    waiting.values().removeIf(Set::isEmpty);
    while (waiting.values().stream().mapToInt(Set::size).sum() > MAX_WAITING) {
      write(
          Collections.max(
                  waiting.entrySet(),
                  Comparator.comparingInt(
                      (Entry<?, ? extends Set<?>> one) -> one.getValue().size()))
              .getKey(),
          List.of());
    }
  }

  /**
   * Writes all down that waits.
   *
   * @param instead of these blocks, which have nothing else
   */
  private void write(AccountId account, List<StoredBlock> instead) throws InterruptedException {
    List<ContentId> mails = List.copyOf(waiting.getOrDefault(account, new TreeSet<>()));
    int done = 0;
    while (done < mails.size()) {
      if (!hasRoom.getAsBoolean()) {
        throw new IllegalStateException("the disk is nearly full");
      }
      SearchIndexBlockWriter block = new SearchIndexBlockWriter();
      done += maker.index(account, mails.subList(done, mails.size()), block);
      if (!block.isEmpty()) {
        files.add(account, block.toBytes());
      }
    }
    files.remove(account, new HashSet<>(instead));
    waiting.remove(account);
  }
}
