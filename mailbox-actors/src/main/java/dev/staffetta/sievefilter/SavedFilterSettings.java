package dev.staffetta.sievefilter;

import dev.staffetta.model.SenderLists;
import dev.staffetta.model.SieveScripts;
import dev.staffetta.model.VacationSettings;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** An account's Sieve scripts, vacation reply and sender lists as a backup has them. */
public record SavedFilterSettings(
    SieveScripts scripts, VacationSettings vacation, SenderLists senders) {
  /** The name of the account note that holds them. */
  public static final String NOTE = AccountFilterSettings.NOTE;

  public static SavedFilterSettings of(ByteString note) {
    AccountFilterSettings settings = AccountFilterSettings.of(Optional.of(note));
    return new SavedFilterSettings(settings.scripts(), settings.absence(), settings.senders());
  }
}
