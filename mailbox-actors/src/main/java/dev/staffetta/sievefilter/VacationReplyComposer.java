package dev.staffetta.sievefilter;

import com.google.common.hash.Hashing;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.VacationSettings;
import dev.staffetta.report.AutomaticReply;
import dev.staffetta.sieve.SieveAction;
import dev.staffetta.sieve.SieveAction.Vacation;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Composes a vacation auto-reply from the user's Sieve script, or else from their vacation
 * settings.
 */
public final class VacationReplyComposer {
  /** Of a notice; RFC 5230 4.1 has it so for scripts that do not say. */
  private static final Duration DEFAULT_INTERVAL = Duration.ofDays(7);

  private static final CompletionStage<Optional<AutomaticMessage>> NOTHING =
      CompletableFuture.completedStage(Optional.empty());

  private final BiFunction<MailAddress, AccountId, CompletionStage<Boolean>> mayWriteAs;
  private final BiFunction<String, AccountId, CompletionStage<Boolean>> mayShow;

  /**
   * An answer that is wanted, whoever the mail is from.
   *
   * @param kind see {@link AutomaticMessage}
   * @param from empty: the account
   * @param addresses that are the reader's, too
   */
  private record ReplyTemplate(
      String kind,
      Duration interval,
      Optional<String> subject,
      Optional<Vacation.Author> from,
      List<String> addresses,
      AutomaticReply.Body words,
      Optional<SieveAction.FileInto> fileCopy) {
    static ReplyTemplate of(Vacation vacation) {
      return new ReplyTemplate(
          vacation.handle(),
          vacation.interval(),
          vacation.subject(),
          vacation.from(),
          vacation.addresses(),
          vacation.isMime()
              ? new AutomaticReply.MimeBody(vacation.reason())
              : new AutomaticReply.TextBody(Optional.of(vacation.reason()), Optional.empty()),
          vacation.fileCopy());
    }

    /** Who changes his notice tells those, too, who had the one before. */
    static ReplyTemplate of(VacationSettings notice) {
      return new ReplyTemplate(
          "notice " + Hashing.sha256().hashString(notice.toString(), StandardCharsets.UTF_8),
          DEFAULT_INTERVAL,
          notice.subject(),
          Optional.empty(),
          List.of(),
          new AutomaticReply.TextBody(notice.text(), notice.html()),
          Optional.empty());
    }
  }

  /**
   * @param mayWriteAs whether an address is an account's own to write under
   * @param mayShow whether an account may use a display name
   */
  public VacationReplyComposer(
      BiFunction<MailAddress, AccountId, CompletionStage<Boolean>> mayWriteAs,
      BiFunction<String, AccountId, CompletionStage<Boolean>> mayShow) {
    this.mayShow = mayShow;
    this.mayWriteAs = mayWriteAs;
  }

  /**
   * What is answered to a mail; empty: nothing.
   *
   * @param actions that the rules take; one that answers counts more than the notice
   * @param isForOthers whether the mail's recipient stands for others, too
   * @param content of the mail
   */
  CompletionStage<Optional<AutomaticMessage>> composeReply(
      AccountId account,
      VacationSettings notice,
      List<SieveAction> actions,
      SieveInputMessage mail,
      boolean isForOthers,
      ContentId content) {
    Optional<ReplyTemplate> wanted = wanted(notice, actions, mail);
    if (wanted.isEmpty()) {
      return NOTHING;
    }
    return own(account, wanted.get(), mail.recipient(), isForOthers)
        .thenCompose(
            own ->
                AutoReplyPolicy.isEligible(mail, own)
                    ? author(account, wanted.get().from())
                        .thenApply(
                            author ->
                                Optional.of(
                                    written(
                                        wanted.get(),
                                        author,
                                        mail,
                                        content.derived("answer", account.key()))))
                    : NOTHING);
  }

  /** RFC 5230 4.5: the reader's addresses; an alias is one if it leads to nobody else. */
  private CompletionStage<List<MailAddress>> own(
      AccountId account, ReplyTemplate wanted, MailAddress recipient, boolean isForOthers) {
    List<MailAddress> own = new ArrayList<>(List.of(address(account)));
    wanted.addresses().stream()
        .flatMap(written -> AddressListParser.inText(written).stream())
        .forEach(own::add);
    return isForOthers
        ? CompletableFuture.completedStage(own)
        : mayWriteAs
            .apply(recipient, account)
            .thenApply(
                isOwn -> {
                  if (isOwn) {
                    own.add(recipient);
                  }
                  return own;
                });
  }

  private static MailAddress address(AccountId account) {
    return new MailAddress(account.localPart(), account.domain());
  }

  /** A mail that the rules refuse or throw away gets no notice. */
  private static Optional<ReplyTemplate> wanted(
      VacationSettings notice, List<SieveAction> actions, SieveInputMessage mail) {
    Optional<Vacation> said =
        actions.stream()
            .flatMap(a -> a instanceof Vacation v ? Stream.of(v) : Stream.of())
            .findFirst();
    boolean isKept =
        actions.stream()
            .anyMatch(
                action ->
                    !(action instanceof SieveAction.Reject
                        || action instanceof SieveAction.Notify));
    return said.map(ReplyTemplate::of)
        .or(
            () ->
                isKept && notice.isActiveAt(mail.arrival().toInstant())
                    ? Optional.of(ReplyTemplate.of(notice))
                    : Optional.empty());
  }

  /** RFC 5230 4.3: from nobody as whom the account may not write. */
  CompletionStage<Vacation.Author> author(AccountId account, Optional<Vacation.Author> from) {
    MailAddress own = address(account);
    return from.isEmpty()
        ? CompletableFuture.completedStage(new Vacation.Author("", own))
        : mayWriteAs
            .apply(from.get().address(), account)
            .thenCombine(
                mayShow.apply(from.get().name(), account),
                (isOwnAddress, isOwnName) ->
                    new Vacation.Author(
                        isOwnName ? from.get().name() : "",
                        isOwnAddress ? from.get().address() : own));
  }

  private static AutomaticMessage written(
      ReplyTemplate wanted, Vacation.Author author, SieveInputMessage mail, ContentId content) {
    MailAddress to = mail.sender().orElseThrow();
    AutomaticReply reply =
        new AutomaticReply(
            content.toString(),
            author.address(),
            author.name(),
            to,
            mail.arrival().toInstant(),
            wanted.subject(),
            wanted.words(),
            new AutomaticReply.OriginalMessage(
                mail.field("subject"), mail.field("message-id"), mail.field("references")));
    return new AutomaticMessage(
        wanted.kind(),
        wanted.interval(),
        author.address(),
        to,
        content,
        reply.compose(),
        wanted.fileCopy());
  }
}
