package dev.staffetta.rules;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Envelope;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.SieveScript;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.sieve.CompiledSieveScript;
import dev.staffetta.sieve.InvalidScriptException;
import dev.staffetta.sieve.SieveAction;
import dev.staffetta.sieve.SieveResult;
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
public final class SieveFilterRunner {
  private static final Logger log = LoggerFactory.getLogger(SieveFilterRunner.class);

  private static final FolderTree NO_FOLDERS = new FolderTree(new TreeMap<>(), new TreeSet<>());

  /** Characters of the texts of scripts that are kept as they were read. */
  private static final long MAX_CACHED_SCRIPT_CHARS = 8L * 1024 * 1024;

  /** How long a fault that was logged is not logged again. */
  private static final Duration ERROR_LOG_INTERVAL = Duration.ofDays(1);

  private static final int MAX_REMEMBERED_ERRORS = 10_000;

  private final FilterSettingsStore kept;
  private final Folders folders;
  private final VacationReplyComposer answers;
  private final Materializer materializer;
  private final ZoneId zone;

  private final Cache<String, CompiledSieveScript> read =
      CacheBuilder.newBuilder()
          .maximumWeight(MAX_CACHED_SCRIPT_CHARS)
          .weigher((String text, CompiledSieveScript script) -> 1000 + text.length())
          .build();

  private final Cache<String, Boolean> logged =
      CacheBuilder.newBuilder()
          .expireAfterWrite(ERROR_LOG_INTERVAL)
          .maximumSize(MAX_REMEMBERED_ERRORS)
          .build();

  /**
   * @param zone in which scripts tell the time
   */
  public SieveFilterRunner(
      FilterSettingsStore kept,
      Folders folders,
      VacationReplyComposer answers,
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
  public CompletionStage<SieveFilterResult> filter(
      AccountId account,
      Envelope envelope,
      MailAddress recipient,
      boolean isForOthers,
      SpooledMessage message,
      Instant now) {
    return kept.of(account)
        .thenCompose(
            rules -> {
              if (!rules.isActive()) {
                return CompletableFuture.completedStage(
                    new SieveFilterResult(List.of(SieveFilterResult.INTO_INBOX), Optional.empty()));
              }
              Optional<CompiledSieveScript> script =
                  rules.scripts().active().flatMap(active -> script(account, active));
              return folders(account, script)
                  .thenCompose(
                      tree ->
                          SieveInputMessage.read(
                              envelope,
                              recipient,
                              message,
                              script.filter(CompiledSieveScript::needsBody).isPresent(),
                              tree,
                              now.atZone(zone),
                              materializer))
                  .thenCompose(
                      mail -> {
                        List<SieveAction> actions =
                            script
                                .map(known -> run(account, known, mail))
                                .orElse(List.of(SieveFilterResult.INTO_INBOX));
                        return answers
                            .composeReply(
                                account,
                                rules.absence(),
                                actions,
                                mail,
                                isForOthers,
                                message.content())
                            .thenApply(
                                answer ->
                                    new SieveFilterResult(
                                        actions.stream()
                                            .filter(a -> !(a instanceof SieveAction.Vacation))
                                            .toList(),
                                        answer));
                      });
            });
  }

  /** Empty if it cannot be read any more: then it does nothing. */
  private Optional<CompiledSieveScript> script(AccountId account, SieveScript active) {
    Optional<CompiledSieveScript> known = Optional.ofNullable(read.getIfPresent(active.text()));
    if (known.isPresent()) {
      return known;
    }
    try {
      CompiledSieveScript script = CompiledSieveScript.compile(active.text());
      read.put(active.text(), script);
      return Optional.of(script);
    } catch (InvalidScriptException e) {
      logOnce(account, e.messageWithPosition());
      return Optional.empty();
    }
  }

  private CompletionStage<FolderTree> folders(
      AccountId account, Optional<CompiledSieveScript> script) {
    return script.filter(CompiledSieveScript::needsMailboxes).isPresent()
        ? folders.tree(account)
        : CompletableFuture.completedStage(NO_FOLDERS);
  }

  private List<SieveAction> run(
      AccountId account, CompiledSieveScript script, SieveInputMessage mail) {
    SieveResult outcome = script.run(mail);
    outcome.fault().ifPresent(fault -> logOnce(account, fault));
    return outcome.actions();
  }

  private void logOnce(AccountId account, String fault) {
    if (logged.asMap().putIfAbsent(account + " " + fault, true) == null) {
      log.warn("{}: cannot run the Sieve script, delivering to INBOX: {}", account, fault);
    }
  }
}
