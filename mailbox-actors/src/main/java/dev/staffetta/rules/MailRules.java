package dev.staffetta.rules;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.Envelope;
import dev.staffetta.ports.FolderTree;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.MailAddress;
import dev.staffetta.ports.SieveScript;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.sieve.Action;
import dev.staffetta.sieve.Outcome;
import dev.staffetta.sieve.Script;
import dev.staffetta.sieve.ScriptError;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.Materializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies an account's Sieve script and vacation settings to its inbound mail. */
public final class MailRules {
  private static final Logger log = LoggerFactory.getLogger(MailRules.class);

  private static final FolderTree NO_FOLDERS = new FolderTree(new TreeMap<>(), new TreeSet<>());

  /** Characters of the texts of scripts that are kept as they were read. */
  private static final long MOST_READ = 8L * 1024 * 1024;

  /** How long a fault that was logged is not logged again. */
  private static final Duration QUIET = Duration.ofDays(1);

  private static final int MOST_FAULTS = 10_000;

  private final KeptRules kept;
  private final Folders folders;
  private final AnswerWriter answers;
  private final Materializer materializer;
  private final ZoneId zone;

  private final Cache<String, Script> read =
      CacheBuilder.newBuilder()
          .maximumWeight(MOST_READ)
          .weigher((String text, Script script) -> 1000 + text.length())
          .build();

  private final Cache<String, Boolean> logged =
      CacheBuilder.newBuilder().expireAfterWrite(QUIET).maximumSize(MOST_FAULTS).build();

  /**
   * @param zone in which scripts tell the time
   */
  public MailRules(
      KeptRules kept,
      Folders folders,
      AnswerWriter answers,
      Materializer materializer,
      ZoneId zone) {
    this.kept = kept;
    this.folders = folders;
    this.answers = answers;
    this.materializer = materializer;
    this.zone = zone;
  }

  /**
   * What becomes of a mail. Fails only if the rules cannot be had now.
   *
   * @param recipient whom the sender named
   * @param isForOthers whether that address leads to others, too
   */
  public CompletionStage<Sorted> sort(
      AccountId account,
      Envelope envelope,
      MailAddress recipient,
      boolean isForOthers,
      SpooledMessage message,
      Instant now) {
    return kept.of(account)
        .thenCompose(
            rules -> {
              if (!rules.hold()) {
                return CompletableFuture.completedStage(
                    new Sorted(List.of(Sorted.INTO_INBOX), Optional.empty()));
              }
              Optional<Script> script =
                  rules.scripts().active().flatMap(active -> script(account, active));
              return folders(account, script)
                  .thenCompose(
                      tree ->
                          ArrivedMail.read(
                              envelope,
                              recipient,
                              message,
                              script.filter(Script::needsBody).isPresent(),
                              tree,
                              now.atZone(zone),
                              materializer))
                  .thenCompose(
                      mail -> {
                        List<Action> actions =
                            script
                                .map(known -> run(account, known, mail))
                                .orElse(List.of(Sorted.INTO_INBOX));
                        return answers
                            .answer(
                                account,
                                rules.absence(),
                                actions,
                                mail,
                                isForOthers,
                                message.content())
                            .thenApply(
                                answer ->
                                    new Sorted(
                                        actions.stream()
                                            .filter(a -> !(a instanceof Action.Vacation))
                                            .toList(),
                                        answer));
                      });
            });
  }

  /** Empty if it cannot be read any more: then it does nothing. */
  private Optional<Script> script(AccountId account, SieveScript active) {
    Optional<Script> known = Optional.ofNullable(read.getIfPresent(active.text()));
    if (known.isPresent()) {
      return known;
    }
    try {
      Script script = Script.read(active.text());
      read.put(active.text(), script);
      return Optional.of(script);
    } catch (ScriptError e) {
      logOnce(account, e.inPlace());
      return Optional.empty();
    }
  }

  private CompletionStage<FolderTree> folders(AccountId account, Optional<Script> script) {
    return script.filter(Script::needsMailboxes).isPresent()
        ? folders.tree(account)
        : CompletableFuture.completedStage(NO_FOLDERS);
  }

  private List<Action> run(AccountId account, Script script, ArrivedMail mail) {
    Outcome outcome = script.run(mail);
    outcome.fault().ifPresent(fault -> logOnce(account, fault));
    return outcome.actions();
  }

  private void logOnce(AccountId account, String fault) {
    if (logged.asMap().putIfAbsent(account + " " + fault, true) == null) {
      log.warn("{}: its script cannot be carried out, its mail is in INBOX: {}", account, fault);
    }
  }
}
