package dev.staffetta.groupware.scheduling;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.google.common.base.Enums;
import dev.staffetta.groupware.scheduling.CalendarUsers.Organizer;
import dev.staffetta.ical.CalendarExecutor;
import dev.staffetta.ical.itip.AttendeeChange;
import dev.staffetta.ical.itip.ImipPart;
import dev.staffetta.ical.itip.InvitationMerge.Origin;
import dev.staffetta.ical.itip.ItipMessage;
import dev.staffetta.ical.itip.Meeting;
import dev.staffetta.ical.itip.MergeResult;
import dev.staffetta.ical.itip.ReplyMerge;
import dev.staffetta.ical.itip.ScheduledChange;
import dev.staffetta.mime.BodyPart;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.groupware.Edit;
import dev.staffetta.ports.groupware.Scheduling.Answer;
import dev.staffetta.ports.groupware.Scheduling.Invitation;
import dev.staffetta.ports.groupware.Scheduling.State;
import dev.staffetta.ports.groupware.WriteResult;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.util.ByteString;

/** Shows, answers and applies the scheduling message in a stored mail, at its user's request. */
public record MailInvitations(
    MeetingStore meetings,
    CalendarUsers users,
    ContentStore contents,
    Materializer materializer,
    InstantSource clock) {

  /** They send for their users, also about events that an import or a mail client has added. */
  private static final Set<String> SERVICES =
      Set.of("noreply@email.apple.com", "calendar-notification@google.com");

  private record Mail(MailAddress author, ItipMessage message) {}

  private record Review(Mail mail, CalendarView view, MergeResult result) {
    /** An update that is still pending has failed the checks at delivery. */
    Optional<Meeting> merged() {
      boolean isUpdate = view.copy().isPresent() && !mail.message.is(ItipMessage.REPLY);
      return result
          .merged()
          .map(
              meeting ->
                  isUpdate ? meeting.asUnverifiedSince(view.meeting().orElseThrow()) : meeting);
    }

    Invitation toInvitation() {
      ItipMessage message = mail.message;
      Optional<Answer> answer =
          result
              .merged()
              .or(view::meeting)
              .filter(any -> result.state() != State.CONFLICT)
              .flatMap(copy -> AttendeeChange.answerTo(message, copy, view.own()))
              .flatMap(status -> Enums.getIfPresent(Answer.class, status).toJavaUtil());
      return new Invitation(
          message.method(), message.meeting().uid(), message.toBytes(), result.state(), answer);
    }
  }

  CompletionStage<Optional<Invitation>> inspect(AccountId user, ContentId content) {
    return read(user, content)
        .thenCompose(
            mail ->
                mail.isEmpty()
                    ? completedStage(Optional.empty())
                    : describe(user, mail.get()).thenApply(Optional::of));
  }

  CompletionStage<Invitation> answer(AccountId user, ContentId content, Answer answer) {
    return change(
        user,
        content,
        Invitation::canAnswer,
        review -> {
          Meeting copy = review.merged().or(review.view::meeting).orElseThrow();
          return AttendeeChange.answer(
              review.result.state() == State.PENDING ? copy.mailedBy(review.mail.author) : copy,
              review.mail.message,
              review.view.own(),
              answer.name(),
              clock.instant());
        });
  }

  CompletionStage<Invitation> apply(AccountId user, ContentId content) {
    return change(
        user,
        content,
        Invitation::canApply,
        review -> new ScheduledChange(review.merged().orElseThrow(), List.of()));
  }

  private CompletionStage<Invitation> change(
      AccountId user,
      ContentId content,
      Predicate<Invitation> isPossible,
      Function<Review, ScheduledChange> decide) {
    return read(user, content)
        .thenCompose(
            found -> {
              Mail mail =
                  found.orElseThrow(
                      () -> new Refusal(Refusal.Code.NONEXISTENT, "the message has no invitation"));
              return MeetingStore.retry(
                      () ->
                          review(user, mail)
                              .thenComposeAsync(
                                  review -> {
                                    if (!isPossible.test(review.toInvitation())) {
                                      throw new Refusal(
                                          Refusal.Code.CANNOT,
                                          "this message does not apply to your calendar, or no longer does");
                                    }
                                    return write(review.view, decide.apply(review));
                                  },
                                  CalendarExecutor.INSTANCE))
                  .thenCompose(written -> describe(user, mail));
            });
  }

  private CompletionStage<WriteResult> write(CalendarView view, ScheduledChange change) {
    List<Edit> replies = OutgoingMessage.edits(view.account(), change.dispatches());
    return meetings
        .save(view.account(), view.home(), view.copy(), change.stored())
        .thenCompose(
            save ->
                meetings
                    .store()
                    .write(
                        view.account(), Stream.concat(save.stream(), replies.stream()).toList()));
  }

  private CompletionStage<Optional<Mail>> read(AccountId user, ContentId content) {
    return contents
        .summaryIfOwned(user, content)
        .thenCombine(
            users.hasCalendars(user), (summary, isEnabled) -> summary.filter(any -> isEnabled))
        .thenCompose(
            summary -> {
              Optional<BodyPart> part = summary.flatMap(found -> ImipPart.find(found.body()));
              Optional<MailAddress> author =
                  summary.flatMap(found -> ImipPart.author(found.envelope()));
              if (part.isEmpty() || author.isEmpty()) {
                return completedStage(Optional.empty());
              }
              return contents
                  .read(user, content, part.get().bodyOffset(), part.get().bodySize())
                  .runFold(ByteString.emptyByteString(), ByteString::concat, materializer)
                  .thenApplyAsync(
                      body ->
                          ImipPart.parse(part.get(), body)
                              .map(message -> new Mail(author.get(), message)),
                      CalendarExecutor.INSTANCE);
            });
  }

  private CompletionStage<Invitation> describe(AccountId user, Mail mail) {
    return review(user, mail).thenApplyAsync(Review::toInvitation, CalendarExecutor.INSTANCE);
  }

  private CompletionStage<Review> review(AccountId user, Mail mail) {
    Optional<MailAddress> originator = mail.message.originator(mail.author);
    return CalendarView.read(meetings, users, user, mail.message)
        .thenCompose(
            view ->
                originator
                    .map(address -> merge(mail, view, address))
                    .orElse(completedStage(MergeResult.unchanged(State.INFORMATIONAL)))
                    .thenApply(result -> new Review(mail, view, result)));
  }

  private CompletionStage<MergeResult> merge(Mail mail, CalendarView view, MailAddress originator) {
    CompletionStage<Organizer> organizer =
        mail.message.is(ItipMessage.REPLY)
            ? completedStage(Organizer.UNKNOWN)
            : users.organizerAt(originator);
    return organizer.thenCombineAsync(
        users.colleague(view.account(), originator),
        (found, colleague) -> decide(mail, view, originator, found, colleague.isPresent()),
        CalendarExecutor.INSTANCE);
  }

  /**
   * The user's consent stands in for authentication, but not against evidence: an event changes
   * only by mail from whoever sent it, and a colleague's real changes need no consent.
   */
  private static MergeResult decide(
      Mail mail,
      CalendarView view,
      MailAddress originator,
      Organizer organizer,
      boolean isColleague) {
    boolean isReply = mail.message.is(ItipMessage.REPLY);
    MergeResult result =
        isReply
            ? view.mergeReply(mail.message, new ReplyMerge(originator, false, true))
            : view.mergeInvitation(mail.message, Origin.UNVERIFIED, organizer);
    boolean isForged =
        (isReply || view.meeting().isEmpty())
            ? isColleague && !mail.author.equals(originator)
            : isColleague
                || !(view.meeting().get().isMailedBy(mail.author)
                    || SERVICES.contains(mail.author.toString()));
    return result.state() == State.PENDING && isForged
        ? MergeResult.unchanged(State.CONFLICT)
        : result;
  }
}
