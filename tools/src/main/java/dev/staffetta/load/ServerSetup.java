package dev.staffetta.load;

import java.util.ArrayList;
import java.util.List;

/** The accounts and configuration lines with which a benchmark starts Staffetta. */
record ServerSetup(List<String> accounts, Argon2Cost hashCost, List<String> extraSettings) {

  static ServerSetup withDefaults(List<String> accounts) {
    return new ServerSetup(accounts, Argon2Cost.DEFAULT, List.of());
  }

  List<String> settings() {
    List<String> all = new ArrayList<>(List.of(StaffettaServer.NO_DNS_MONITOR, hashCost.setting()));
    all.addAll(extraSettings);
    return all;
  }
}
