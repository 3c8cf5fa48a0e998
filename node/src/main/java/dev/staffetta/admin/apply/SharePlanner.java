package dev.staffetta.admin.apply;

import dev.staffetta.admin.apply.ApplyResult.Change;
import dev.staffetta.admin.apply.Declaration.Account;
import dev.staffetta.admin.apply.Declaration.At;
import dev.staffetta.admin.apply.Declaration.Domain;
import dev.staffetta.model.Access;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.TeamGrant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Plans the team grants of a domain's accounts. Grants of single folders are not managed. */
record SharePlanner(
    DesiredState desired, ApplyPorts ports, Problems problems, Consumer<Step> steps) {

  void plan(Domain domain) {
    for (Account account : domain.accountsOrNone().values()) {
      if (!account.isAbsent()) {
        account.sharedWith().ifPresent(wanted -> plan(account.address(), wanted));
      }
    }
  }

  private void plan(MailAddress owner, At<Map<MailAddress, TeamGrant>> declared) {
    Map<MailAddress, TeamGrant> wanted = declared.value();
    for (MailAddress user : wanted.keySet()) {
      if (user.equals(owner)) {
        problems.add(declared.line(), owner + " cannot be shared with itself");
      } else if (desired
          .declaration(user.domain())
          .filter(domain -> !desired.hasAccount(domain, user.localPart()))
          .isPresent()) {
        problems.add(declared.line(), "there is no account " + user + " to share with");
      }
    }
    String users =
        wanted.keySet().stream().map(MailAddress::toString).collect(Collectors.joining(", "));
    Change change =
        new Change(
            declared.line(),
            "change",
            "account",
            owner.toString(),
            "shared with " + (wanted.isEmpty() ? "nobody" : users));
    steps.accept(
        Step.of(
                Step.Phase.SHARES,
                change,
                () -> ports.directory().requireAccount(owner).thenCompose(id -> apply(id, wanted)))
            .onlyIf(() -> differs(owner, wanted))
            .unless(() -> ports.isLeaver(owner)));
  }

  private CompletionStage<Boolean> differs(MailAddress owner, Map<MailAddress, TeamGrant> wanted) {
    return ports
        .directory()
        .findAccount(owner)
        .thenCompose(
            found ->
                found
                    .map(ports.sharing()::grantsBy)
                    .orElseGet(() -> CompletableFuture.completedStage(List.of())))
        .thenApply(grants -> !teamGrants(grants).equals(wanted));
  }

  private CompletionStage<?> apply(AccountId owner, Map<MailAddress, TeamGrant> wanted) {
    return ports
        .sharing()
        .grantsBy(owner)
        .thenCompose(
            grants -> {
              CompletionStage<Boolean> chain = CompletableFuture.completedStage(false);
              for (Access grant : grants) {
                if (grant.team().isPresent() && !wanted.containsKey(grant.user().mailAddress())) {
                  chain = chain.thenCompose(done -> ports.sharing().unshare(owner, grant.user()));
                }
              }
              Map<MailAddress, TeamGrant> before = teamGrants(grants);
              for (Map.Entry<MailAddress, TeamGrant> entry : wanted.entrySet()) {
                if (!entry.getValue().equals(before.get(entry.getKey()))) {
                  chain =
                      chain
                          .thenCompose(done -> ports.directory().requireAccount(entry.getKey()))
                          .thenCompose(
                              user -> ports.sharing().share(owner, user, entry.getValue()));
                }
              }
              return chain;
            });
  }

  private static Map<MailAddress, TeamGrant> teamGrants(List<Access> grants) {
    Map<MailAddress, TeamGrant> byUser = new HashMap<>();
    grants.forEach(
        grant -> grant.team().ifPresent(team -> byUser.put(grant.user().mailAddress(), team)));
    return byUser;
  }
}
