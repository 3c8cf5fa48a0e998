package dev.staffetta.imap.session;

import dev.staffetta.imap.acl.FlagRights;
import dev.staffetta.imap.acl.FolderAccess;
import dev.staffetta.imap.framing.ImapFrame;
import dev.staffetta.imap.framing.ImapFramingMode;
import dev.staffetta.imap.grammar.AppendCommandPrefix;
import dev.staffetta.imap.reply.ImapReply;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.FlagSet;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Message;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.Rights;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.Spool;
import dev.staffetta.wire.PendingEffect.Continuation;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Handles APPEND (RFC 3501 6.3.11). The message arrives chunk by chunk, and each chunk is consumed
 * before the next is read. Errors are reported before the client is asked for a synchronizing
 * literal; a non-synchronizing literal is skipped.
 *
 * <p>With several messages (RFC 3502), each is stored as it ends and all are added to the mailbox
 * with the last one: after any earlier failure the mailbox has none of them.
 *
 * @param append what it said of the message that comes in
 * @param place where to
 * @param before those that came before it
 * @param message where it is gathered
 * @param toCome octets of it that are still to come
 */
record AppendHandler(
    AppendCommandPrefix append,
    AppendTarget place,
    MultiAppendBatch before,
    Spool.Writer message,
    long toCome)
    implements ImapInputHandler {
  /**
   * Where a message goes.
   *
   * @param rights the user's on the mailbox
   * @param replaced what goes from the selected mailbox then
   */
  record AppendTarget(MailboxId mailbox, Rights rights, Optional<Message> replaced) {}

  /** Internal dates are kept as seconds in 32 bits: what is outside counts as the nearest. */
  private static final Instant FIRST_DATE = Instant.EPOCH;

  private static final Instant LAST_DATE = Instant.ofEpochSecond(0xFFFF_FFFFL);

  /** The message was announced. */
  static void begin(ImapStepBuilder turn, AppendCommandPrefix append, ImapFrame.Literal literal) {
    boolean isByUid =
        append.replaced().filter(AppendCommandPrefix.ReplacedMessage::byUid).isPresent();
    ImapCommandHandler.begin(turn, append.tag(), MailboxUpdates.ExpungePolicy.TOLD, isByUid);
    if (!turn.state().isAuthenticated()) {
      refuse(turn, literal, t -> t.bad("Log in first"));
    } else if (!isRight(turn, append, literal)) {
      return;
    } else if (append.replaced().isPresent()) {
      RightsCheck.refreshSelection(
          turn,
          refreshed ->
              ReplaceHandler.find(
                  refreshed,
                  append.replaced().get(),
                  (t, old) -> find(t, append, Optional.of(old), literal),
                  (t, refusal) -> refuse(t, literal, refusal)),
          (t, refusal) -> refuse(t, literal, u -> u.no(refusal)));
    } else {
      find(turn, append, Optional.empty(), literal);
    }
  }

  /** Refuses a message that is too large, or empty, by which a client may cancel (RFC 3502). */
  private static boolean isRight(
      ImapStepBuilder turn, AppendCommandPrefix append, ImapFrame.Literal literal) {
    if (append.form() == AppendCommandPrefix.LiteralKind.UTF8 && !turn.state().acceptsUtf8()) {
      refuse(turn, literal, t -> t.no(ImapResponseCode.CANNOT, "Enable UTF8=ACCEPT first"));
      return false;
    }
    long most = turn.settings().maxMessageInBytes();
    if (literal.size() > most) {
      refuse(
          turn,
          literal,
          t ->
              t.no(ImapResponseCode.TOOBIG, "Message too large: the limit is " + most + " octets"));
      return false;
    }
    if (literal.size() == 0) {
      refuse(turn, literal, t -> t.no(ImapResponseCode.CANNOT, "The message must not be empty"));
      return false;
    }
    return true;
  }

  private static void refuse(
      ImapStepBuilder turn, ImapFrame.Literal literal, Consumer<ImapStepBuilder> refusal) {
    RejectedCommandSkipper.refuse(turn, Optional.of(literal), refusal);
  }

  private static void find(
      ImapStepBuilder turn,
      AppendCommandPrefix append,
      Optional<Message> replaced,
      ImapFrame.Literal literal) {
    turn.ask(
        ReadVisibleFolders.named(turn.account(), append.mailbox()),
        (t, folders) -> {
          Optional<FolderAccess> folder = folders.find(append.mailbox());
          if (folder.isPresent() && folder.get().rights().has(Rights.INSERT)) {
            AppendTarget place =
                new AppendTarget(folder.get().id(), folder.get().rights(), replaced);
            start(t, append, place, MultiAppendBatch.none(t.now()), literal);
          } else {
            refuse(
                t,
                literal,
                u -> RightsCheck.refuse(u, folder, Rights.INSERT, ImapResponseCode.TRYCREATE));
          }
        },
        (t, refusal) -> refuse(t, literal, u -> u.no(refusal)));
  }

  private static void start(
      ImapStepBuilder turn,
      AppendCommandPrefix append,
      AppendTarget place,
      MultiAppendBatch before,
      ImapFrame.Literal literal) {
    AccountId owner = place.mailbox().account();
    long freed =
        place
            .replaced()
            .filter(old -> turn.selection().id().account().equals(owner))
            .map(Message::size)
            .orElse(0L);
    turn.ask(
        new ImapEffect.CheckQuota(owner, before.octets() + literal.size() - freed),
        (t, hasRoom) -> {
          if (hasRoom) {
            t.ask(
                new ImapEffect.StartMessage(append.isBinary()),
                (u, message) ->
                    take(
                        u,
                        new AppendHandler(append, place, before, message, literal.size()),
                        literal),
                (u, refusal) -> refuse(u, literal, v -> v.no(refusal)));
          } else {
            refuse(t, literal, QuotaHandler::rejectOverQuota);
          }
        },
        (t, refusal) -> refuse(t, literal, u -> u.no(refusal)));
  }

  private static void take(
      ImapStepBuilder turn, AppendHandler appending, ImapFrame.Literal literal) {
    if (literal.synchronizing()) {
      turn.send("+ Ready for " + literal.size() + " octets");
    }
    turn.emit(new ImapReply.SetFramingMode(new ImapFramingMode.Literal(literal.size())));
    turn.setInputHandler(appending);
  }

  @Override
  public void onFrame(ImapStepBuilder turn, ImapFrame frame) {
    if (frame instanceof ImapFrame.Chunk chunk) {
      chunk(turn, chunk);
    } else if (frame instanceof ImapFrame.Line line && append.endsWith(line.text())) {
      turn.setInputHandler(ImapInputHandler.COMMAND);
      end(turn);
    } else if (frame instanceof ImapFrame.LineWithLiteral ahead) {
      another(turn, ahead);
    } else {
      Optional<ImapFrame.Literal> literal =
          frame instanceof ImapFrame.OverlongLine overlong ? overlong.literal() : Optional.empty();
      giveUp(turn);
      RejectedCommandSkipper.refuse(
          turn, literal, t -> t.bad("Expected another message or the end of the line"));
    }
  }

  private void chunk(ImapStepBuilder turn, ImapFrame.Chunk chunk) {
    long rest = toCome - chunk.bytes().size();
    turn.setInputHandler(new AppendHandler(append, place, before, message, rest));
    turn.ask(
        new ImapEffect.WriteChunk(message, chunk.bytes()),
        (t, done) -> {},
        (t, refusal) -> {
          giveUp(t);
          RejectedCommandSkipper.skip(t, rest, u -> u.no(refusal));
        });
  }

  private void giveUp(ImapStepBuilder turn) {
    turn.start(new ImapEffect.Discard(message));
  }

  /** Another message was announced. */
  private void another(ImapStepBuilder turn, ImapFrame.LineWithLiteral ahead) {
    ImapFrame.Literal literal = ahead.literal();
    AppendCommandPrefix.PrefixParseResult reading = append.next(ahead.text());
    if (reading instanceof AppendCommandPrefix.MessageLiteral next) {
      int text = ahead.text().size();
      if (!before.hasRoomFor(text)) {
        giveUp(turn);
        refuse(turn, literal, AppendHandler::tooMany);
      } else if (isRight(turn, next.append(), literal)) {
        keep(
            turn,
            text,
            (t, gathered) -> start(t, next.append(), place, gathered, literal),
            (t, refusal) -> refuse(t, literal, u -> refused(u, refusal)));
      } else {
        giveUp(turn);
      }
    } else {
      giveUp(turn);
      String why =
          reading instanceof AppendCommandPrefix.Malformed wrong
              ? wrong.bad().why()
              : "a message was expected";
      refuse(turn, literal, t -> t.bad(why));
    }
  }

  private static void tooMany(ImapStepBuilder turn) {
    turn.no(
        ImapResponseCode.LIMIT,
        "At most " + MultiAppendBatch.MAX_MESSAGES + " messages can be appended at once");
  }

  /** The message is whole, but not alone. */
  private void keep(
      ImapStepBuilder turn,
      int text,
      Continuation<ImapStepBuilder, MultiAppendBatch> then,
      Continuation<ImapStepBuilder, Refusal> refused) {
    FlagSet flags = FlagSet.of(append.flags());
    Instant date = date(turn);
    turn.ask(
        new ImapEffect.StoreContent(message, place.mailbox().account()),
        (t, kept) -> {
          Message row =
              new Message(
                  0, flags.system(), flags.keywords(), 0, kept.size(), date, kept.content());
          then.resume(t, before.plus(row, text));
        },
        (t, refusal) -> {
          giveUp(t);
          refused.resume(t, refusal);
        });
  }

  /** The message may have taken long to arrive, so the rights are checked again. */
  private void end(ImapStepBuilder turn) {
    if (place.replaced().isPresent()
        && !RightsCheck.mayChangeSelected(turn, RightsCheck.REMOVE_MESSAGES)) {
      giveUp(turn);
      RightsCheck.refuseChange(turn, RightsCheck.REMOVE_MESSAGES);
    } else if (place.mailbox().account().equals(turn.account())) {
      store(turn);
    } else {
      turn.ask(
          new RightsCheck.ReadRights(turn.account(), place.mailbox(), Rights.INSERT),
          (t, rights) -> {
            AppendTarget now = new AppendTarget(place.mailbox(), rights, place.replaced());
            new AppendHandler(append, now, before, message, toCome).store(t);
          },
          this::failed);
    }
  }

  private void store(ImapStepBuilder turn) {
    if (before.rows().isEmpty()) {
      OptionalLong replaced =
          place.replaced().isPresent() && ReplaceHandler.isSameMailbox(turn, place.mailbox())
              ? OptionalLong.of(place.replaced().get().uid())
              : OptionalLong.empty();
      Set<String> flags = FlagRights.permitted(place.rights(), append.flags());
      turn.ask(
          new ImapEffect.Append(message, place.mailbox(), replaced, flags, date(turn)),
          (t, appended) -> appended(t, appended, 1),
          (t, refusal) -> failed(t, refusal));
    } else {
      keep(turn, 0, this::placeAll, this::failed);
    }
  }

  private void placeAll(ImapStepBuilder turn, MultiAppendBatch all) {
    if (all.isExpired(turn.now())) {
      turn.no(ImapResponseCode.LIMIT, "All messages of one APPEND must arrive within 50 minutes");
      return;
    }
    List<Message> rows =
        all.rows().stream().map(row -> FlagRights.restrict(place.rights(), row)).toList();
    turn.ask(
        new ImapEffect.AppendAll(place.mailbox(), rows),
        (t, appended) -> appended(t, appended, all.rows().size()),
        this::failed);
  }

  private Instant date(ImapStepBuilder turn) {
    Instant date = append.internalDate().orElse(turn.now());
    if (date.isBefore(FIRST_DATE)) {
      return FIRST_DATE;
    }
    return date.isAfter(LAST_DATE) ? LAST_DATE : date;
  }

  private void appended(ImapStepBuilder turn, Mailboxes.Appended appended, int count) {
    Notifier.onOwnMessages(
        turn, place.mailbox(), LongStream.range(appended.uid(), appended.uid() + count));
    String uids = appended.uid() + (count > 1 ? ":" + (appended.uid() + count - 1) : "");
    // RFC 4315 3: the UIDs would tell about a mailbox that the user may not read.
    ImapResponseCode code =
        place.rights().has(Rights.READ)
            ? new ImapResponseCode("APPENDUID " + appended.uidValidity() + " " + uids)
            : ImapResponseCode.NONE;
    if (place.replaced().isPresent()) {
      ReplaceHandler.onAppended(turn, place.mailbox(), appended, code, place.replaced().get());
      return;
    }
    String done =
        appended.lacksKeywords()
            ? "APPEND completed without new keywords: the mailbox has reached its"
                + " keyword limit"
            : "APPEND completed";
    boolean isSelected =
        turn.state().selection().filter(s -> s.id().equals(place.mailbox())).isPresent();
    if (isSelected) {
      turn.afterViewAt(appended.modseq(), t -> t.ok(code, done));
    } else {
      turn.ok(code, done);
    }
  }

  private void failed(ImapStepBuilder turn, Refusal refusal) {
    giveUp(turn);
    refused(turn, refusal);
  }

  private void refused(ImapStepBuilder turn, Refusal refusal) {
    if (refusal.code() == Refusal.Code.NONEXISTENT) {
      // Deleted since it was looked up.
      turn.no(ImapResponseCode.TRYCREATE, "No such mailbox");
    } else if (append.isBinary() && refusal.code() == Refusal.Code.CANNOT) {
      turn.no(ImapResponseCode.UNKNOWN_CTE, refusal.getMessage());
    } else {
      turn.no(refusal);
    }
  }
}
