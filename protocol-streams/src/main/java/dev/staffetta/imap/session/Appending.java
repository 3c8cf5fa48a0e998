package dev.staffetta.imap.session;

import dev.staffetta.imap.framing.ImapFrame;
import dev.staffetta.imap.framing.ImapMode;
import dev.staffetta.imap.grammar.AppendStart;
import dev.staffetta.imap.reply.Reply;
import dev.staffetta.imap.reply.ResponseCode;
import dev.staffetta.ports.FlagSet;
import dev.staffetta.ports.MailboxId;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.Message;
import dev.staffetta.ports.Refusal;
import dev.staffetta.ports.Spool;
import dev.staffetta.wire.Asked.Then;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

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
record Appending(
    AppendStart append, Place place, GatheredMessages before, Spool.Writer message, long toCome)
    implements Reading {
  /**
   * Where a message goes.
   *
   * @param replaced what goes from the selected mailbox then
   */
  record Place(MailboxId mailbox, Optional<Message> replaced) {}

  /** Internal dates are kept as seconds in 32 bits: what is outside counts as the nearest. */
  private static final Instant FIRST_DATE = Instant.EPOCH;

  private static final Instant LAST_DATE = Instant.ofEpochSecond(0xFFFF_FFFFL);

  /** The message was announced. */
  static void begin(Turn turn, AppendStart append, ImapFrame.Literal literal) {
    boolean isByUid = append.replaced().filter(AppendStart.Replaced::byUid).isPresent();
    Commands.begin(turn, append.tag(), Updates.Expunges.TOLD, isByUid);
    if (!turn.state().isAuthenticated()) {
      refuse(turn, literal, t -> t.bad("Log in first"));
    } else if (!isRight(turn, append, literal)) {
      return;
    } else if (append.replaced().isPresent()) {
      Replacing.find(
          turn,
          append.replaced().get(),
          (t, old) -> find(t, append, Optional.of(old), literal),
          (t, refusal) -> refuse(t, literal, refusal));
    } else {
      find(turn, append, Optional.empty(), literal);
    }
  }

  /** Refuses a message that is too large, or empty, by which a client may cancel (RFC 3502). */
  private static boolean isRight(Turn turn, AppendStart append, ImapFrame.Literal literal) {
    if (append.form() == AppendStart.Form.UTF8 && !turn.state().readsUtf8()) {
      refuse(turn, literal, t -> t.no(ResponseCode.CANNOT, "Enable UTF8=ACCEPT first"));
      return false;
    }
    long most = turn.settings().maxMessageInBytes();
    if (literal.size() > most) {
      refuse(
          turn,
          literal,
          t -> t.no(ResponseCode.TOOBIG, "A message has at most " + most + " octets"));
      return false;
    }
    if (literal.size() == 0) {
      refuse(turn, literal, t -> t.no(ResponseCode.CANNOT, "A message is not empty"));
      return false;
    }
    return true;
  }

  private static void refuse(Turn turn, ImapFrame.Literal literal, Consumer<Turn> refusal) {
    SkippingCommand.refuse(turn, Optional.of(literal), refusal);
  }

  private static void find(
      Turn turn, AppendStart append, Optional<Message> replaced, ImapFrame.Literal literal) {
    turn.ask(
        new Effect.ReadTree(turn.account()),
        (t, tree) -> {
          Optional<MailboxId> mailbox = tree.mailbox(append.mailbox());
          if (mailbox.isPresent()) {
            Place place = new Place(mailbox.get(), replaced);
            start(t, append, place, GatheredMessages.none(t.now()), literal);
          } else {
            refuse(t, literal, u -> u.no(ResponseCode.TRYCREATE, "No such mailbox"));
          }
        },
        (t, refusal) -> refuse(t, literal, u -> u.no(refusal)));
  }

  private static void start(
      Turn turn,
      AppendStart append,
      Place place,
      GatheredMessages before,
      ImapFrame.Literal literal) {
    long freed = place.replaced().map(Message::size).orElse(0L);
    turn.ask(
        new Effect.HasRoom(turn.account(), before.octets() + literal.size() - freed),
        (t, hasRoom) -> {
          if (hasRoom) {
            t.ask(
                new Effect.StartMessage(append.isBinary()),
                (u, message) ->
                    take(u, new Appending(append, place, before, message, literal.size()), literal),
                (u, refusal) -> refuse(u, literal, v -> v.no(refusal)));
          } else {
            refuse(t, literal, TellingQuota::full);
          }
        },
        (t, refusal) -> refuse(t, literal, u -> u.no(refusal)));
  }

  private static void take(Turn turn, Appending appending, ImapFrame.Literal literal) {
    if (literal.synchronizing()) {
      turn.say("+ Ready for " + literal.size() + " octets");
    }
    turn.say(new Reply.Mode(new ImapMode.Literal(literal.size())));
    turn.read(appending);
  }

  @Override
  public void on(Turn turn, ImapFrame frame) {
    if (frame instanceof ImapFrame.Chunk chunk) {
      chunk(turn, chunk);
    } else if (frame instanceof ImapFrame.Line line && append.endsWith(line.text())) {
      turn.read(Reading.COMMAND);
      end(turn);
    } else if (frame instanceof ImapFrame.LiteralAhead ahead) {
      another(turn, ahead);
    } else {
      Optional<ImapFrame.Literal> literal =
          frame instanceof ImapFrame.Overlong overlong ? overlong.literal() : Optional.empty();
      giveUp(turn);
      SkippingCommand.refuse(
          turn, literal, t -> t.bad("A message is followed by another, or by the end of the line"));
    }
  }

  private void chunk(Turn turn, ImapFrame.Chunk chunk) {
    long rest = toCome - chunk.bytes().size();
    turn.read(new Appending(append, place, before, message, rest));
    turn.ask(
        new Effect.TakeChunk(message, chunk.bytes()),
        (t, done) -> {},
        (t, refusal) -> {
          giveUp(t);
          SkippingCommand.skip(t, rest, u -> u.no(refusal));
        });
  }

  private void giveUp(Turn turn) {
    turn.start(new Effect.Discard(message));
  }

  /** Another message was announced. */
  private void another(Turn turn, ImapFrame.LiteralAhead ahead) {
    ImapFrame.Literal literal = ahead.literal();
    AppendStart.Reading reading = append.next(ahead.text());
    if (reading instanceof AppendStart.MessageNext next) {
      int text = ahead.text().size();
      if (!before.hasRoomFor(text)) {
        giveUp(turn);
        refuse(turn, literal, Appending::tooMany);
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
          reading instanceof AppendStart.Wrong wrong ? wrong.bad().why() : "a message was expected";
      refuse(turn, literal, t -> t.bad(why));
    }
  }

  private static void tooMany(Turn turn) {
    turn.no(
        ResponseCode.LIMIT,
        "At most " + GatheredMessages.MOST + " messages can be appended at once");
  }

  /** The message is whole, but not alone. */
  private void keep(
      Turn turn, int text, Then<Turn, GatheredMessages> then, Then<Turn, Refusal> refused) {
    FlagSet flags = FlagSet.of(append.flags());
    Instant date = date(turn);
    turn.ask(
        new Effect.Keep(message, turn.account()),
        (t, kept) -> {
          Message row =
              new Message(
                  0, flags.system(), flags.keywords(), 0, kept.size(), date, kept.content());
          then.go(t, before.plus(row, text));
        },
        (t, refusal) -> {
          giveUp(t);
          refused.go(t, refusal);
        });
  }

  private void end(Turn turn) {
    if (before.rows().isEmpty()) {
      OptionalLong replaced =
          place.replaced().isPresent() && Replacing.isWithin(turn, place.mailbox())
              ? OptionalLong.of(place.replaced().get().uid())
              : OptionalLong.empty();
      turn.ask(
          new Effect.Append(message, place.mailbox(), replaced, append.flags(), date(turn)),
          (t, appended) -> appended(t, appended, 1),
          (t, refusal) -> failed(t, refusal));
    } else {
      keep(turn, 0, this::placeAll, this::failed);
    }
  }

  private void placeAll(Turn turn, GatheredMessages all) {
    if (all.isLate(turn.now())) {
      turn.no(ResponseCode.LIMIT, "The messages of one APPEND have to come within 50 minutes");
      return;
    }
    turn.ask(
        new Effect.AppendAll(place.mailbox(), all.rows()),
        (t, appended) -> appended(t, appended, all.rows().size()),
        this::failed);
  }

  private Instant date(Turn turn) {
    Instant date = append.internalDate().orElse(turn.now());
    if (date.isBefore(FIRST_DATE)) {
      return FIRST_DATE;
    }
    return date.isAfter(LAST_DATE) ? LAST_DATE : date;
  }

  private void appended(Turn turn, Mailboxes.Appended appended, int count) {
    String uids = appended.uid() + (count > 1 ? ":" + (appended.uid() + count - 1) : "");
    ResponseCode code = new ResponseCode("APPENDUID " + appended.uidValidity() + " " + uids);
    if (place.replaced().isPresent()) {
      Replacing.appended(turn, place.mailbox(), appended, code, place.replaced().get());
      return;
    }
    String done =
        appended.lacksKeywords()
            ? "APPEND completed, without new keywords: the mailbox has no room for more"
            : "APPEND completed";
    boolean isSelected =
        turn.state().selection().filter(s -> s.id().equals(place.mailbox())).isPresent();
    if (isSelected) {
      turn.afterViewAt(appended.modseq(), t -> t.ok(code, done));
    } else {
      turn.ok(code, done);
    }
  }

  private void failed(Turn turn, Refusal refusal) {
    giveUp(turn);
    refused(turn, refusal);
  }

  private void refused(Turn turn, Refusal refusal) {
    if (refusal.code() == Refusal.Code.NONEXISTENT) {
      // Deleted since it was looked up.
      turn.no(ResponseCode.TRYCREATE, "No such mailbox");
    } else if (append.isBinary() && refusal.code() == Refusal.Code.CANNOT) {
      turn.no(ResponseCode.UNKNOWN_CTE, refusal.getMessage());
    } else {
      turn.no(refusal);
    }
  }
}
