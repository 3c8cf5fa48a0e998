package dev.staffetta.delivery;

import dev.staffetta.model.FlagSet;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.model.SystemFlags;
import dev.staffetta.rules.SieveFilterResult;
import dev.staffetta.rules.VacationReply;
import dev.staffetta.sieve.SieveAction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The delivery of one message to an account with a Sieve script. The script runs once and each
 * folder is looked up once, so every retry goes to the same destinations, which recognize the
 * message. If an action cannot be carried out, the message goes to INBOX.
 *
 * <p>May be run by any thread, but only by one at a time.
 */
final class SieveDeliveryTask {
  private static final Logger log = LoggerFactory.getLogger(SieveDeliveryTask.class);

  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  /** So that a line of an SMTP reply has room for it (RFC 5321 4.5.3.1.5). */
  private static final int MAX_REASON_LENGTH = 400;

  private final SieveDelivery with;
  private final SieveDelivery.Arrival mail;

  /** Set when the rules were run. */
  private volatile Optional<SieveFilterResult> sorted = Optional.empty();

  /** The mailboxes of the rules' folders, once found. */
  private final Map<SieveAction.FileInto, MailboxId> found = new ConcurrentHashMap<>();

  SieveDeliveryTask(SieveDelivery with, SieveDelivery.Arrival mail) {
    this.with = with;
    this.mail = mail;
  }

  /** Done when all is done that the rules want; fails if they refuse the mail, or it must wait. */
  CompletionStage<Void> execute() {
    return sorted()
        .thenCompose(
            rules -> {
              rejection(rules)
                  .ifPresent(
                      reason -> {
                        throw new Refusal(Refusal.Code.NOPERM, reason);
                      });
              if (rules.actions().isEmpty()) {
                log.info(
                    "{}: discarded by the Sieve script of {}",
                    mail.message().content(),
                    mail.account());
              }
              return with.distribution()
                  .deliverAll(places(rules.actions()))
                  .thenCompose(refused -> answer(rules.answer()));
            });
  }

  private CompletionStage<SieveFilterResult> sorted() {
    return sorted.isPresent()
        ? CompletableFuture.completedStage(sorted.get())
        : with.rules()
            .filter(
                mail.account(),
                mail.envelope(),
                mail.recipient(),
                mail.isForOthers(),
                mail.message(),
                mail.now())
            .thenApply(
                first -> {
                  sorted = Optional.of(first);
                  return first;
                });
  }

  /**
   * Why the mail is refused; empty: it is not. The sender hears of it by the reply to his server,
   * or by a report if others have the mail; the null sender, by nobody (RFC 5429 2.1.2).
   */
  private Optional<String> rejection(SieveFilterResult rules) {
    Optional<String> reason =
        rules.actions().stream()
            .flatMap(a -> a instanceof SieveAction.Reject reject ? Stream.of(reject) : Stream.of())
            .map(reject -> oneLine(reject.reason()))
            .findFirst();
    boolean isForNobody =
        mail.envelope().reversePath().isEmpty() && mail.envelope().recipients().size() > 1;
    return reason.filter(why -> !isForNobody);
  }

  private static String oneLine(String reason) {
    String line = RelayHeaderInfo.ascii(reason.replaceAll("[\\p{Cntrl}\\s]+", " ").strip());
    return line.isEmpty()
        ? "the recipient does not want this mail"
        : line.substring(0, Math.min(line.length(), MAX_REASON_LENGTH));
  }

  private List<DeliveryFanOut.Destination> places(List<SieveAction> actions) {
    List<DeliveryFanOut.Destination> places = new ArrayList<>();
    List<MailAddress> onward = new ArrayList<>();
    for (SieveAction action : actions) {
      if (action instanceof SieveAction.Keep keep) {
        places.add(place(() -> into(MailboxId.inboxOf(mail.account()), keep.flags())));
      } else if (action instanceof SieveAction.FileInto filing) {
        places.add(place(() -> folder(filing).thenCompose(folder -> into(folder, filing.flags()))));
      } else if (action instanceof SieveAction.Redirect redirect) {
        onward.add(redirect.address());
      }
    }
    if (!onward.isEmpty()) {
      // All at once: the queue of a domain takes a mail once.
      places.add(place(() -> mail.sendOn().apply(onward)));
    }
    return places;
  }

  private interface Attempt {
    CompletionStage<Void> run();
  }

  /** What can never be done is done by INBOX. */
  private DeliveryFanOut.Destination place(Attempt attempt) {
    return new DeliveryFanOut.Destination(
        List.of(mail.recipient()),
        () ->
            DONE.thenCompose(start -> attempt.run())
                .exceptionallyCompose(
                    failure -> {
                      Refusal refusal = Refusal.of(failure);
                      if (refusal.code() == Refusal.Code.UNAVAILABLE) {
                        return CompletableFuture.failedStage(refusal);
                      }
                      log.info(
                          "{}: delivered to the INBOX of {} instead of the Sieve target: {}",
                          mail.message().content(),
                          mail.account(),
                          refusal.getMessage());
                      return into(MailboxId.inboxOf(mail.account()), FlagSet.NONE);
                    }));
  }

  private CompletionStage<Void> into(MailboxId mailbox, FlagSet flags) {
    Set<String> names = new HashSet<>(flags.keywords().names());
    for (String name : SystemFlags.SYSTEM_NAMES) {
      if ((flags.system() & SystemFlags.system(name).orElseThrow()) != 0) {
        names.add(name);
      }
    }
    return with.placement().deliverTo(mailbox, mail.message(), names, mail.now());
  }

  private CompletionStage<MailboxId> folder(SieveAction.FileInto filing) {
    Optional<MailboxId> known = Optional.ofNullable(found.get(filing));
    return known.isPresent()
        ? CompletableFuture.completedStage(known.get())
        : with.folders()
            .tree(mail.account())
            .thenCompose(tree -> folder(filing, tree))
            .thenApply(
                folder -> {
                  found.put(filing, folder);
                  return folder;
                });
  }

  private CompletionStage<MailboxId> folder(SieveAction.FileInto filing, FolderTree tree) {
    Optional<MailboxId> there =
        filing.use().flatMap(use -> of(use, tree)).or(() -> tree.mailbox(filing.mailbox()));
    if (there.isPresent()) {
      return CompletableFuture.completedStage(there.get());
    }
    if (!filing.create()) {
      return CompletableFuture.failedStage(
          new Refusal(Refusal.Code.NONEXISTENT, "there is no folder '" + filing.mailbox() + "'"));
    }
    return with.folders()
        .create(mail.account(), filing.mailbox(), filing.use())
        .exceptionallyCompose(
            failure -> {
              Refusal refusal = Refusal.of(failure);
              // Another mail was quicker.
              return refusal.code() == Refusal.Code.ALREADYEXISTS
                  ? with.folders()
                      .tree(mail.account())
                      .thenApply(now -> now.mailbox(filing.mailbox()).orElseThrow(() -> refusal))
                  : CompletableFuture.failedStage(refusal);
            });
  }

  private static Optional<MailboxId> of(SpecialUse use, FolderTree tree) {
    return tree.folders().values().stream()
        .filter(folder -> folder.use().equals(Optional.of(use)))
        .flatMap(folder -> folder.mailbox().stream())
        .findFirst();
  }

  /** The mail is placed: it must not come again for want of an answer. */
  private CompletionStage<Void> answer(Optional<VacationReply> answer) {
    return answer.isEmpty()
        ? DONE
        : with.distribution()
            .runWithRetries(() -> with.answers().submit(mail.account(), answer.get()))
            .exceptionally(
                failure -> {
                  log.warn(
                      "{}: no vacation auto-reply to {}: {}",
                      mail.account(),
                      answer.get().to(),
                      failure.toString());
                  return null;
                });
  }
}
