package dev.staffetta.sievefilter;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.SieveScript;
import dev.staffetta.model.SieveScripts;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.sieve.CompiledSieveScript;
import dev.staffetta.sieve.InvalidScriptException;
import dev.staffetta.sieve.ScriptReference;
import dev.staffetta.sieve.SieveMessage;
import dev.staffetta.sieve.SieveMessageReader;
import dev.staffetta.sieve.SieveProgram;
import dev.staffetta.sieve.SieveResult;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the operator's Sieve scripts and an account's script and vacation settings to its inbound
 * mail.
 */
public final class SieveFilterRunner {
  private static final Logger log = LoggerFactory.getLogger(SieveFilterRunner.class);

  /** How often scripts run again for shared folders that they had not named before. */
  private static final int MAX_RERUNS = 4;

  /** Characters of the texts of scripts that are kept as they were read. */
  private static final long MAX_CACHED_SCRIPT_CHARS = 8L * 1024 * 1024;

  /** How long a fault that was logged is not logged again. */
  private static final Duration ERROR_LOG_INTERVAL = Duration.ofDays(1);

  private static final int MAX_REMEMBERED_ERRORS = 10_000;

  private final FilterSettingsStore kept;
  private final OperatorScripts operatorScripts;
  private final DuplicateTracker duplicates;
  private final SieveMailboxReader mailboxes;
  private final NotificationComposer notifications;
  private final Executor blocking;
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
   * @param blocking runs the scripts that may take long
   * @param zone in which scripts tell the time
   */
  public SieveFilterRunner(
      FilterSettingsStore kept,
      OperatorScripts operatorScripts,
      DuplicateTracker duplicates,
      SieveMailboxReader mailboxes,
      VacationReplyComposer answers,
      Materializer materializer,
      Executor blocking,
      ZoneId zone) {
    this.kept = kept;
    this.operatorScripts = operatorScripts;
    this.duplicates = duplicates;
    this.mailboxes = mailboxes;
    this.answers = answers;
    this.notifications = new NotificationComposer(answers);
    this.materializer = materializer;
    this.blocking = blocking;
    this.zone = zone;
  }

  /** Whether mail is filtered even for accounts without filters of their own. */
  public boolean appliesToAll() {
    return operatorScripts.applyToAll();
  }

  /** An account's filters, which are read only if its domain says that it has some. */
  public CompletionStage<AccountFilterSettings> settings(AccountId account, boolean hasFilters) {
    return hasFilters
        ? kept.of(account)
        : CompletableFuture.completedStage(AccountFilterSettings.NONE);
  }

  /** Decides what becomes of a message. Fails only if the account's data is unavailable. */
  public CompletionStage<SieveFilterResult> filter(
      AccountFilterSettings settings, SieveInput input) {
    if (settings.scripts().active().isEmpty()
        && !settings.absence().isEnabled()
        && !appliesToAll()) {
      return CompletableFuture.completedStage(SieveFilterResult.KEEP);
    }
    AccountId account = input.account();
    SieveProgram program = program(account, settings.scripts());
    CompletionStage<SieveMailboxes> own = mailboxes.own(account, program);
    CompletionStage<Set<Long>> seenIds =
        program.needsDuplicates()
            ? duplicates.seenBefore(account, input.message().content(), input.now())
            : CompletableFuture.completedStage(Set.of());
    return read(input.message(), program)
        .thenCompose(
            reader ->
                own.thenCombineAsync(
                    seenIds,
                    (known, seen) ->
                        run(
                            program,
                            settings,
                            SieveInputMessage.of(input, zone, program, reader, known.own(), seen)
                                .with(known),
                            0),
                    executorFor(program)))
        .thenCompose(result -> result);
  }

  /** Reads folders with the rights of a script's owner. */
  public SieveMailboxReader mailboxes() {
    return mailboxes;
  }

  /** Records the IDs that a script has tested, once the message is stored. May be repeated. */
  public CompletionStage<Void> recordIds(SieveInput input, List<SieveResult.TrackedId> ids) {
    return duplicates.record(input.account(), input.message().content(), ids, input.now());
  }

  private SieveProgram program(AccountId account, SieveScripts scripts) {
    SieveProgram.Library personal =
        name -> {
          Optional<SieveScript> script = scripts.find(name.name());
          return script.isPresent() ? Optional.of(compile(script.get())) : Optional.empty();
        };
    return operatorScripts.around(
        scripts.active().flatMap(active -> compileActive(account, active)), personal);
  }

  /** Empty if it no longer compiles: then it does nothing. */
  private Optional<SieveProgram.NamedScript> compileActive(AccountId account, SieveScript active) {
    try {
      return Optional.of(
          new SieveProgram.NamedScript(
              new ScriptReference(ScriptReference.Location.PERSONAL, active.name()),
              compile(active)));
    } catch (InvalidScriptException e) {
      logOnce(account, e.messageWithPosition());
      return Optional.empty();
    }
  }

  private CompiledSieveScript compile(SieveScript script) throws InvalidScriptException {
    CompiledSieveScript compiled = read.getIfPresent(script.text());
    if (compiled == null) {
      compiled = CompiledSieveScript.compile(script.text());
      read.put(script.text(), compiled);
    }
    return compiled;
  }

  private CompletionStage<SieveMessageReader> read(SpooledMessage message, SieveProgram program) {
    SieveMessageReader reader = SieveInputMessage.reader(message.summary(), program);
    Optional<ByteString> inMemory = message.inMemory();
    if (inMemory.isPresent()) {
      reader.offer(inMemory.get());
      return CompletableFuture.completedStage(reader);
    }
    return message
        .bytes()
        .takeWhile(chunk -> reader.wantsMore())
        .runWith(Sink.foreach(reader::offer), materializer)
        .thenApply(done -> reader);
  }

  private Executor executorFor(SieveProgram program) {
    return program.isExpensive() ? blocking : Runnable::run;
  }

  private CompletionStage<SieveFilterResult> run(
      SieveProgram program, AccountFilterSettings settings, SieveInputMessage mail, int reruns) {
    SieveResult result = program.run(mail);
    if (mail.mailboxes().isComplete()) {
      return withAutomaticMessages(result, settings, mail);
    }
    if (reruns == MAX_RERUNS) {
      String fault =
          "the script tests shared folders in more than "
              + MAX_RERUNS
              + " steps that depend on each other";
      return withAutomaticMessages(
          new SieveResult(SieveFilterResult.KEEP.script().actions(), Optional.of(fault)),
          settings,
          mail);
    }
    return mailboxes
        .withShared(mail.input().account(), program, mail.mailboxes())
        .thenComposeAsync(
            known -> run(program, settings, mail.with(known), reruns + 1), executorFor(program));
  }

  private CompletionStage<SieveFilterResult> withAutomaticMessages(
      SieveResult result, AccountFilterSettings settings, SieveInputMessage mail) {
    SieveInput input = mail.input();
    result.fault().ifPresent(fault -> logOnce(input.account(), fault));
    if (input.spamStatus() == SieveMessage.SpamStatus.SPAM) {
      return CompletableFuture.completedStage(
          new SieveFilterResult(SieveFilterResult.forSpam(result), List.of()));
    }
    return answers
        .composeReply(
            input.account(),
            settings.absence(),
            result.actions(),
            mail,
            input.isForOthers(),
            input.message().content())
        .thenCombine(
            notifications.compose(result.actions(), mail),
            (reply, notices) ->
                new SieveFilterResult(
                    result, Stream.concat(reply.stream(), notices.stream()).toList()));
  }

  private void logOnce(AccountId account, String fault) {
    if (logged.asMap().putIfAbsent(account + " " + fault, true) == null) {
      log.warn("{}: cannot run the Sieve script, delivering to INBOX: {}", account, fault);
    }
  }
}
