package dev.staffetta.load;

import com.google.common.collect.Lists;
import dev.staffetta.load.ColdAccounts.Operation;
import java.util.List;
import java.util.stream.Stream;

/**
 * One poll of each of many accounts that nobody has used since a restart, so that no cache has
 * them. Other accounts warm the server up.
 *
 * @param accounts are divided among the rounds
 */
record UntouchedAccounts(ColdAccounts warmUp, List<String> accounts) implements Procedure {
  @Override
  public void prepare(ComparedServer server) throws Exception {
    warmUp.prepare(server);
    polling(accounts).prepare(server);
  }

  @Override
  public List<List<Round>> measure(ComparedServers servers, Timing timing) throws Exception {
    for (ComparedServer server : servers.all()) {
      server.restart();
      warmUp.repeat(server, server.warmUp(timing.warmUp()));
    }
    List<List<String>> shares =
        Lists.partition(accounts, Math.max(1, accounts.size() / timing.rounds()));
    return servers.alternate(
        timing, (server, round) -> polling(shares.get(round % shares.size())).visitAll(server));
  }

  @Override
  public List<String> coldAccounts() {
    return Stream.concat(warmUp.accounts().stream(), accounts.stream()).toList();
  }

  private ColdAccounts polling(List<String> some) {
    return new ColdAccounts(Operation.POLL, some, warmUp.messagesEach());
  }
}
