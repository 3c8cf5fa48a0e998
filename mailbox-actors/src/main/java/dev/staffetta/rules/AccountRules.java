package dev.staffetta.rules;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.staffetta.ports.AbsenceNotice;
import dev.staffetta.ports.SieveScript;
import dev.staffetta.ports.SieveScripts;
import dev.staffetta.rules.proto.RulesProto;
import java.time.Instant;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * An account's Sieve scripts and vacation settings, as stored in one account note.
 *
 * @param time which time it is, or was, that anything of it holds
 */
record AccountRules(SieveScripts scripts, AbsenceNotice absence, long time) {
  /** The name of the note. */
  static final String NOTE = "rules";

  static final AccountRules NONE = new AccountRules(SieveScripts.NONE, AbsenceNotice.NONE, 0);

  /** Whether mail that comes in has to be looked at for them. */
  boolean hold() {
    return scripts.active().isPresent() || absence.isEnabled();
  }

  AccountRules with(SieveScripts others) {
    return new AccountRules(others, absence, time);
  }

  AccountRules with(AbsenceNotice other) {
    return new AccountRules(scripts, other, time);
  }

  AccountRules at(long newTime) {
    return new AccountRules(scripts, absence, newTime);
  }

  /** Of a note; without one there are no rules. */
  static AccountRules of(Optional<ByteString> note) {
    if (note.isEmpty()) {
      return NONE;
    }
    try {
      RulesProto.Rules rules = RulesProto.Rules.parseFrom(note.get().toArrayUnsafe());
      return new AccountRules(
          new SieveScripts(
              rules.getScriptsVersion(),
              rules.getScriptsList().stream()
                  .map(
                      script ->
                          new SieveScript(
                              script.getId(),
                              script.getName(),
                              script.getText(),
                              script.getIsActive()))
                  .toList()),
          absence(rules.getAbsence()),
          rules.getTime());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the rules of an account cannot be read", e);
    }
  }

  private static AbsenceNotice absence(RulesProto.Absence absence) {
    return new AbsenceNotice(
        absence.getIsEnabled(),
        absence.hasFromMillis()
            ? Optional.of(Instant.ofEpochMilli(absence.getFromMillis()))
            : Optional.empty(),
        absence.hasUntilMillis()
            ? Optional.of(Instant.ofEpochMilli(absence.getUntilMillis()))
            : Optional.empty(),
        absence.hasSubject() ? Optional.of(absence.getSubject()) : Optional.empty(),
        absence.hasText() ? Optional.of(absence.getText()) : Optional.empty(),
        absence.hasHtml() ? Optional.of(absence.getHtml()) : Optional.empty());
  }

  ByteString note() {
    RulesProto.Rules.Builder rules =
        RulesProto.Rules.newBuilder()
            .setScriptsVersion(scripts.version())
            .setAbsence(stored(absence))
            .setTime(time);
    for (SieveScript script : scripts.all()) {
      rules.addScripts(
          RulesProto.Script.newBuilder()
              .setId(script.id())
              .setName(script.name())
              .setText(script.text())
              .setIsActive(script.isActive()));
    }
    return ByteString.fromArrayUnsafe(rules.build().toByteArray());
  }

  private static RulesProto.Absence stored(AbsenceNotice absence) {
    RulesProto.Absence.Builder stored =
        RulesProto.Absence.newBuilder().setIsEnabled(absence.isEnabled());
    absence.from().ifPresent(from -> stored.setFromMillis(from.toEpochMilli()));
    absence.until().ifPresent(until -> stored.setUntilMillis(until.toEpochMilli()));
    absence.subject().ifPresent(stored::setSubject);
    absence.text().ifPresent(stored::setText);
    absence.html().ifPresent(stored::setHtml);
    return stored.build();
  }
}
