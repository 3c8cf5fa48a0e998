package dev.staffetta.mails.search;

import dev.staffetta.mailbox.ShardedMailboxes;
import dev.staffetta.mails.search.BlockFiles.Stored;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.ContentId;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.Keys;
import dev.staffetta.store.keys.Reader;
import dev.staffetta.store.keys.Scan;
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
import java.util.function.LongSupplier;

/**
 * Brings a partition's search index up to date with the messages in this node's replica. It scans
 * the references to contents: usually only the latest, and occasionally all, which also detects
 * deleted messages. Used by one thread, which may block.
 */
final class PartitionSurvey {
  /** So many mails wait for a block; until then they are read when somebody searches. */
  private static final int FEWEST = 128;

  /** A block with fewer mails is made anew with others, when there are so many of them. */
  private static final int SMALL = 1024;

  /** Not one with more bytes: it may have as many words as a block holds. */
  private static final int SMALL_BYTES = 512 * 1024;

  private static final int MOST_SMALL = 8;

  private static final Duration WHOLE_AGAIN = Duration.ofHours(6);

  /** A look at all that takes no longer is nothing. */
  private static final Duration SHORT = Duration.ofSeconds(1);

  /**
   * After a longer one the next rests so many times as long, whoever searches for the first time.
   */
  private static final int REST = 9;

  /** A message may come into a mailbox so long after its content was given an id. */
  private static final Duration OVERLAP = Duration.ofHours(2);

  /** Of a block, so much may be gone: one part in so many. */
  private static final int GONE = 10;

  /** And after so long nothing may. */
  private static final Duration FORGOTTEN = Duration.ofDays(30);

  private static final int KEYS_AT_ONCE = 10_000;

  /** So many mails may wait, of all accounts together: some 16 MB in memory. */
  private static final int MOST_WAITING = 200_000;

  private static final String MAILBOX = ShardedMailboxes.TYPE.name() + "|";

  private final Reader replica;
  private final BlockFiles files;
  private final BlockMaker maker;
  private final BooleanSupplier hasRoom;
  private final LongSupplier nanoTime;

  /** Mails that are in no block, by their accounts. */
  private final Map<AccountId, TreeSet<ContentId>> waiting = new HashMap<>();

  private Set<AccountId> known = Set.of();
  private Instant lastWhole = Instant.EPOCH;
  private Instant last = Instant.EPOCH;

  /** How long the last look at all took. */
  private Duration wholeTook = Duration.ZERO;

  /**
   * @param hasRoom whether there is room on the disk for another block
   */
  PartitionSurvey(Reader replica, BlockFiles files, BlockMaker maker, BooleanSupplier hasRoom) {
    this(replica, files, maker, hasRoom, System::nanoTime);
  }

  PartitionSurvey(
      Reader replica,
      BlockFiles files,
      BlockMaker maker,
      BooleanSupplier hasRoom,
      LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.replica = replica;
    this.files = files;
    this.maker = maker;
    this.hasRoom = hasRoom;
  }

  /**
   * Writes down what is not, of these accounts.
   *
   * @return false: some are new, and have to wait for the next look at all
   */
  boolean look(Set<AccountId> accounts, Instant now) throws InterruptedException {
    boolean hasNew = !known.containsAll(accounts);
    // A clock that was put back says nothing of what has come since.
    boolean isWhole =
        lastWhole.plus(WHOLE_AGAIN).isBefore(now)
            || now.isBefore(last)
            || (hasNew && isRested(now));
    Set<AccountId> wanted = new HashSet<>(accounts);
    if (!isWhole) {
      wanted.retainAll(known);
    }
    waiting.keySet().retainAll(wanted);
    // Until it has come to its end it was none.
    known = Set.of();
    long start = nanoTime.getAsLong();
    try {
      Pass pass = new Pass(wanted);
      if (!wanted.isEmpty()) {
        pass.meetAll(isWhole ? new ContentId(0, 0) : ContentId.firstOf(last.minus(OVERLAP)));
      }
      for (AccountId account : wanted) {
        pass.finish(account, isWhole, now);
      }
    } catch (DamagedBlockException e) {
      // It was whole when it was opened. The next look opens all anew, and takes it away.
      files.forget();
      throw e;
    }
    known = Set.copyOf(wanted);
    last = now;
    if (isWhole) {
      lastWhole = now;
      wholeTook = Duration.ofNanos(nanoTime.getAsLong() - start);
    }
    return known.containsAll(accounts);
  }

  private boolean isRested(Instant now) {
    return wholeTook.compareTo(SHORT) < 0
        || !now.isBefore(lastWhole.plus(wholeTook.multipliedBy(1 + REST)));
  }

  /**
   * The blocks of an account as a pass began.
   *
   * @param met which mails of each were met
   */
  private record Shelf(List<Stored> blocks, MailPlaces places, List<BitSet> met) {
    static Shelf of(List<Stored> blocks) {
      return new Shelf(
          blocks,
          new MailPlaces(blocks.stream().map(one -> one.block().idsInStretches()).toList()),
          blocks.stream().map(block -> new BitSet()).toList());
    }
  }

  /** One look at what refers to contents. */
  private final class Pass {
    private final Map<AccountId, Shelf> shelves = new HashMap<>();

    private final Map<String, AccountId> accounts = new HashMap<>();
    private AccountId lastAccount = new AccountId("nobody@invalid");
    private ContentId lastMail = new ContentId(0, 0);

    Pass(Set<AccountId> wanted) {
      wanted.forEach(account -> accounts.put(account.address(), account));
    }

    void meetAll(ContentId first) throws InterruptedException {
      KeyRange rest = Keys.referencesFrom(first);
      List<byte[]> keys = firstKeys(rest);
      while (!keys.isEmpty()) {
        for (byte[] key : keys) {
          String entity = Keys.referringPersistenceId(key);
          if (entity.startsWith(MAILBOX)) {
            AccountId account =
                accounts.get(entity.substring(MAILBOX.length(), entity.lastIndexOf('/')));
            if (account != null) {
              meet(account, Keys.contentOf(key));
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
      List<byte[]> keys = new ArrayList<>();
      try (Scan scan = replica.scan(range)) {
        while (keys.size() < KEYS_AT_ONCE && scan.hasNext()) {
          keys.add(scan.next().key());
        }
      }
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
      Shelf shelf = shelf(account);
      long place = shelf.places().of(mail);
      if (place >= 0) {
        shelf.met().get(MailPlaces.block(place)).set(MailPlaces.mail(place));
        return;
      }
      TreeSet<ContentId> mails = waiting.computeIfAbsent(account, unmet -> new TreeSet<>());
      mails.add(mail);
      if (mails.size() >= MailBlockWriter.MOST_MAILS) {
        write(account, List.of());
      }
    }

    private Shelf shelf(AccountId account) {
      return shelves.computeIfAbsent(account, unmet -> Shelf.of(files.of(account)));
    }

    /** Has blocks made: of what waits, and of small ones and those of which much is gone. */
    void finish(AccountId account, boolean isWhole, Instant now) throws InterruptedException {
      if (!isWhole && !shelves.containsKey(account)) {
        return; // It got no mail, and there may be thousands such.
      }
      List<Stored> anew = new ArrayList<>();
      List<Stored> small = new ArrayList<>();
      Shelf shelf = shelf(account);
      for (int i = 0; i < shelf.blocks().size(); i++) {
        Stored block = shelf.blocks().get(i);
        int gone = isWhole ? block.block().size() - shelf.met().get(i).cardinality() : 0;
        if (gone > 0 && isTooMuch(gone, block, now)) {
          anew.add(block);
        } else if (block.block().size() < SMALL && block.block().bytes() < SMALL_BYTES) {
          small.add(block);
        }
      }
      if (small.size() >= MOST_SMALL) {
        anew.addAll(small);
      }
      TreeSet<ContentId> mails = waiting.computeIfAbsent(account, unmet -> new TreeSet<>());
      for (Stored block : anew) {
        BitSet met = shelf.met().get(shelf.blocks().indexOf(block));
        BlockIds ids = block.block().ids();
        for (int i = 0; i < ids.size(); i++) {
          if (!isWhole || met.get(i)) {
            mails.add(ids.id(i));
          }
        }
      }
      if (!anew.isEmpty() || mails.size() >= FEWEST) {
        write(account, anew);
      }
    }

    /** When a file is from the future, nobody knows how old it is. */
    private boolean isTooMuch(int gone, Stored block, Instant now) {
      return gone * GONE >= block.block().size()
          || block.writtenAt().plus(FORGOTTEN).isBefore(now)
          || block.writtenAt().minus(OVERLAP).isAfter(now);
    }
  }

  /** Writes down what waits of those who have most of it, until it is no more than may wait. */
  private void writeMost() throws InterruptedException {
    while (waiting.values().stream().mapToInt(Set::size).sum() > MOST_WAITING) {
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
  private void write(AccountId account, List<Stored> instead) throws InterruptedException {
    List<ContentId> mails = List.copyOf(waiting.getOrDefault(account, new TreeSet<>()));
    int done = 0;
    while (done < mails.size()) {
      if (!hasRoom.getAsBoolean()) {
        throw new IllegalStateException("the disk runs full");
      }
      MailBlockWriter block = new MailBlockWriter();
      done += maker.make(account, mails.subList(done, mails.size()), block);
      if (!block.isEmpty()) {
        files.add(account, block.toBytes());
      }
    }
    files.remove(account, new HashSet<>(instead));
    waiting.remove(account);
  }
}
