package dev.staffetta.cli.account;

import dev.staffetta.admin.account.AccountRoutes;
import dev.staffetta.admin.account.AccountRoutes.RoomResponse;
import dev.staffetta.cli.client.AdminApiOptions;
import dev.staffetta.cli.client.AdminClient;
import dev.staffetta.cli.client.CommandFailedException;
import dev.staffetta.cli.terminal.ExitCodes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code staffetta account room}: shows or sets whether an account is a room. */
@Command(
    name = "room",
    description = {
      "Show or set whether an account is a room.",
      "A room accepts invitations from its own domain when it is free, and declines otherwise."
    })
final class AccountRoomCommand implements Callable<Integer> {

  @Mixin private AdminApiOptions api;

  @Parameters(index = "0", paramLabel = "ADDRESS", description = "The account.")
  private String address = "";

  @Parameters(index = "1", arity = "0..1", paramLabel = "on|off", description = "The new state.")
  private String state = "";

  @Option(
      names = "--time-zone",
      paramLabel = "ZONE",
      description = "With 'on': the zone of all-day bookings, such as Europe/Rome.")
  private Optional<String> timeZone = Optional.empty();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws CommandFailedException {
    if (!List.of("", "on", "off").contains(state)) {
      throw new ParameterException(
          spec.commandLine(), "expected 'on' or 'off', not '" + state + "'");
    }
    if (timeZone.isPresent() && !state.equals("on")) {
      throw new ParameterException(spec.commandLine(), "--time-zone needs 'on'");
    }
    AdminClient client = api.client();
    if (state.equals("on")) {
      client.request(AccountRoutes.ENABLE_ROOM, address).query("time-zone", timeZone).send();
    } else if (!state.isEmpty()) {
      client.call(AccountRoutes.DISABLE_ROOM, address);
    }
    RoomResponse room = client.call(AccountRoutes.GET_ROOM, address);
    spec.commandLine()
        .getOut()
        .println(
            address
                + (room.room() ? " is a room" : " is not a room")
                + room.timeZone().map(zone -> " in " + zone).orElse(""));
    if (room.room() && room.timeZone().isEmpty()) {
      spec.commandLine()
          .getErr()
          .println(
              "Set its time zone with 'on --time-zone ZONE', or an all-day booking also blocks parts of the days around it.");
    }
    return ExitCodes.SUCCESS;
  }
}
