package dev.staffetta.fulltext;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.store.disk.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The index blocks of all accounts on a disk: a directory per family of partitions, a subdirectory
 * per account, and a file per block. A family is one of the initial partitions with all that were
 * split off from it, so a split moves no file. Files appear atomically, and an unreadable one is
 * deleted and rebuilt. A file is open or mapped only during a read. Thread-safe; every call may
 * block.
 */
final class IndexBlockStore {
  private static final Logger log = LoggerFactory.getLogger(IndexBlockStore.class);
  private static final String SUFFIX = ".texts";

  /** Blocks whose heads stay in memory for who asks next, some 500 bytes each. */
  private static final int MAX_CACHED_BLOCKS = 20_000;

  /** Accounts are read at the same time, but for those that share a lock. */
  private static final int LOCKS = 64;

  private final Path directory;
  private final ToIntFunction<String> familyOf;
  private final IndexErrorLogger complaints = new IndexErrorLogger(log);
  private final List<Object> locks = Stream.generate(Object::new).limit(LOCKS).toList();
  private final Cache<AccountId, List<StoredBlock>> known =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .expireAfterAccess(Duration.ofMinutes(10))
          .maximumWeight(MAX_CACHED_BLOCKS)
          .weigher((AccountId account, List<StoredBlock> blocks) -> 1 + blocks.size())
          .build();

  /** Families of which files were lost that were there. */
  private final Set<Integer> robbed = ConcurrentHashMap.newKeySet();

  /** A block and its file. */
  record StoredBlock(Path file, SearchIndexBlock block) {
    Instant writtenAt() {
      return Instant.ofEpochMilli(file.toFile().lastModified());
    }
  }

  /**
   * @param familyOf the initial partition of an account's key
   */
  IndexBlockStore(Path directory, ToIntFunction<String> familyOf) {
    this.directory = directory;
    this.familyOf = familyOf;
  }

  private Path folder(int family) {
    return directory.resolve(Integer.toString(family));
  }

  /** An address may have characters that no file may. */
  private static String name(AccountId account) {
    return Hashing.sha256().hashString(account.key(), StandardCharsets.UTF_8).toString();
  }

  private Path folder(AccountId account) {
    return folder(familyOf.applyAsInt(account.key())).resolve(name(account));
  }

  private Object lock(AccountId account) {
    return locks.get(Math.floorMod(account.hashCode(), LOCKS));
  }

  /** Where whatever goes wrong with the index is said. */
  IndexErrorLogger errorLogger() {
    return complaints;
  }

  /** The blocks of an account. */
  List<StoredBlock> of(AccountId account) {
    synchronized (lock(account)) {
      List<StoredBlock> blocks = known.getIfPresent(account);
      if (blocks == null) {
        blocks = read(account);
        known.put(account, blocks);
      }
      return blocks;
    }
  }

  /** Has all files looked at anew: those that are damaged by now are taken away. */
  void invalidateCache() {
    known.invalidateAll();
  }

  private List<StoredBlock> read(AccountId account) {
    List<StoredBlock> blocks = new ArrayList<>();
    for (Path file : list(folder(account))) {
      if (isBlock(file)) {
        try {
          blocks.add(new StoredBlock(file, new SearchIndexBlock(IndexBlockFile.of(file))));
        } catch (DamagedBlockException e) {
          // All are, once, after another Java or another release was installed.
          complaints.report(file + " will be rebuilt", e);
          robbed.add(familyOf.applyAsInt(account.key()));
          delete(file);
        }
      }
    }
    return List.copyOf(blocks);
  }

  private static boolean isBlock(Path file) {
    return file.toString().endsWith(SUFFIX);
  }

  private static List<Path> list(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Adds a block, which is on the disk when it returns. Only one thread does. */
  StoredBlock add(AccountId account, byte[] bytes) {
    Path folder = folder(account);
    try {
      Files.createDirectories(folder);
      // Of a node that died while it wrote.
      deleteHalves(folder);
      Path file = folder.resolve(ContentId.random() + SUFFIX);
      DurableFile.write(file, bytes);
      StoredBlock stored = new StoredBlock(file, new SearchIndexBlock(IndexBlockFile.of(file)));
      change(account, List.of(stored), List.of());
      return stored;
    } catch (IOException e) {
      // Of a disk that is full every byte is needed.
      deleteHalves(folder);
      throw new UncheckedIOException(e);
    }
  }

  private void deleteHalves(Path folder) {
    list(folder).stream().filter(file -> !isBlock(file)).forEach(this::delete);
  }

  /** Takes blocks away; who looks into one just now reads the mails themselves. */
  void remove(AccountId account, Collection<StoredBlock> blocks) {
    change(account, List.of(), blocks);
    blocks.forEach(block -> delete(block.file()));
  }

  /** The file of a block turned out to be damaged. */
  void markDamaged(AccountId account, StoredBlock block, DamagedBlockException why) {
    if (Files.exists(block.file())) {
      complaints.report(block.file() + " will be rebuilt", why);
    }
    robbed.add(familyOf.applyAsInt(account.key()));
    remove(account, List.of(block));
  }

  /** Whether files of a family were lost since this was asked last. */
  boolean pollFilesLost(int family) {
    return robbed.remove(family);
  }

  private void change(
      AccountId account, Collection<StoredBlock> more, Collection<StoredBlock> less) {
    synchronized (lock(account)) {
      List<StoredBlock> now = new ArrayList<>(of(account));
      // They may have been read anew since the caller got them.
      now.removeIf(one -> isAmong(one, less));
      more.stream().filter(one -> !isAmong(one, now)).forEach(now::add);
      known.put(account, List.copyOf(now));
    }
  }

  private static boolean isAmong(StoredBlock block, Collection<StoredBlock> some) {
    return some.stream().anyMatch(one -> one.file().equals(block.file()));
  }

  private void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      complaints.report(file + " cannot be deleted", e);
    }
  }

  /** Takes the files of all other accounts of a family away. */
  void keepOnly(int family, Set<AccountId> accounts) {
    Set<String> names = new HashSet<>();
    accounts.forEach(account -> names.add(name(account)));
    boolean isAny = false;
    for (Path folder : list(folder(family))) {
      if (!names.contains(folder.getFileName().toString())) {
        deleteAll(folder);
        isAny = true;
      }
    }
    if (isAny) {
      known.invalidateAll();
    }
  }

  private void deleteAll(Path folder) {
    try {
      MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
    } catch (IOException e) {
      complaints.report(folder + " cannot be deleted", e);
    }
  }
}
