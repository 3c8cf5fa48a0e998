package dev.staffetta.sievefilter;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.accountdata.AccountDataCodec;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import dev.staffetta.sievefilter.proto.RulesProto;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/**
 * Which senders recently got which auto-reply, and the replies not yet sent. Both are in one stored
 * value, so a recorded reply is sent whatever happens to the node, and a sent reply is recorded.
 * Immutable.
 */
record AutomaticMessageLog(RulesProto.Answers stored) {
  static final AccountDataCodec<AutomaticMessageLog> CODEC =
      AccountDataCodec.protobuf(AccountDataTypes.AUTO_REPLIES, RulesProto.Answers.parser())
          .map(AutomaticMessageLog::new, AutomaticMessageLog::stored);

  /** Whoever comes while so many are remembered gets none: no reader has so many writers. */
  static final int MAX_REMEMBERED_REPLIES = 4_000;

  /** Answers that wait to be sent, which takes a second, may take so many octets. */
  static final int MAX_WAITING_OCTETS = 256 * 1024;

  /** What is done about an answer. */
  enum Decision {
    SENT,
    /** Its sender had one lately. */
    GIVEN_BEFORE,
    /** Too many senders had one. */
    TOO_MANY_GIVEN,
    /** Too much is on its way; there is room in a moment. */
    TOO_MUCH_WAITING
  }

  /** What is to be done about an answer now. */
  Decision decide(AutomaticMessage answer, Instant now) {
    long mark = mark(answer);
    boolean isWaiting =
        stored.getWaitingList().stream()
            .anyMatch(
                waiting ->
                    waiting.getContentHigh() == answer.content().high()
                        && waiting.getContentLow() == answer.content().low());
    if (isWaiting
        || stored.getGivenList().stream()
            .anyMatch(given -> given.getMark() == mark && holds(given, now))) {
      return Decision.GIVEN_BEFORE;
    }
    if (stored.getGivenList().stream().filter(given -> holds(given, now)).count()
        >= MAX_REMEMBERED_REPLIES) {
      return Decision.TOO_MANY_GIVEN;
    }
    long octets =
        stored.getWaitingList().stream().mapToLong(waiting -> waiting.getMessage().size()).sum();
    return octets > 0 && octets + answer.message().size() > MAX_WAITING_OCTETS
        ? Decision.TOO_MUCH_WAITING
        : Decision.SENT;
  }

  /** With an answer more, and without what is too long ago to matter. */
  AutomaticMessageLog with(AutomaticMessage answer, Instant now) {
    RulesProto.Answers.Builder more = RulesProto.Answers.newBuilder();
    stored.getGivenList().stream().filter(given -> holds(given, now)).forEach(more::addGiven);
    more.addGiven(
        RulesProto.Given.newBuilder()
            .setMark(mark(answer))
            .setUntilSeconds(now.plus(answer.interval()).getEpochSecond()));
    more.addAllWaiting(stored.getWaitingList());
    more.addWaiting(
        RulesProto.Waiting.newBuilder()
            .setContentHigh(answer.content().high())
            .setContentLow(answer.content().low())
            .setToLocalPart(answer.to().localPart())
            .setToDomain(answer.to().domain())
            .setFromDomain(answer.from().domain())
            .setMessage(ByteString.copyFrom(answer.message().toArrayUnsafe())));
    return new AutomaticMessageLog(more.build());
  }

  private static boolean holds(RulesProto.Given given, Instant now) {
    return given.getUntilSeconds() > now.getEpochSecond();
  }

  private static long mark(AutomaticMessage answer) {
    MailAddress to = answer.to();
    return Hashing.sha256()
        .hashString(
            answer.kind() + "\n" + to.toString().toLowerCase(Locale.ROOT), StandardCharsets.UTF_8)
        .asLong();
  }

  /** The answers that are not sent yet. */
  List<RulesProto.Waiting> waiting() {
    return stored.getWaitingList();
  }

  /** Without those that are. */
  AutomaticMessageLog without(List<RulesProto.Waiting> sent) {
    return new AutomaticMessageLog(
        RulesProto.Answers.newBuilder()
            .addAllGiven(stored.getGivenList())
            .addAllWaiting(
                stored.getWaitingList().stream().filter(one -> !sent.contains(one)).toList())
            .build());
  }
}
