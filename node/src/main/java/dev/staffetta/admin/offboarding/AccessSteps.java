package dev.staffetta.admin.offboarding;

import static java.util.concurrent.CompletableFuture.completedStage;

import dev.staffetta.admin.access.AccessControl;
import dev.staffetta.admin.access.IssuedTokens;
import dev.staffetta.admin.offboarding.HandoverItem.Kind;
import dev.staffetta.admin.offboarding.Step.Action;
import dev.staffetta.async.Stages;
import dev.staffetta.imap.acl.OtherUsersNamespace;
import dev.staffetta.jmap.submission.IdentityRecipients;
import dev.staffetta.jmap.submission.ScheduledSubmissions;
import dev.staffetta.model.Access;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.SieveScript;
import dev.staffetta.model.SieveScripts;
import dev.staffetta.model.Suspension;
import dev.staffetta.model.VacationSettings;
import dev.staffetta.ports.Aliases;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.VacationSettingsStore;
import dev.staffetta.sieve.OutboundActions;
import dev.staffetta.system.MailSystem;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The steps that end a leaver's access, and whatever they have set up to pass mail on. */
record AccessSteps(OffboardingServices services, AccountId leaver, Offboarding.Order order) {

  /** Even a target in the domain may lead outside. */
  CompletionStage<List<Action>> oldForward() {
    return services
        .mail()
        .directory()
        .listing()
        .forwardOf(leaver)
        .thenApply(
            forward ->
                forward.stream()
                    .filter(found -> !isOrdered(found))
                    .flatMap(found -> found.targets().stream())
                    .map(target -> new Action(Kind.FORWARD_ENDED.of(target), this::endForward))
                    .toList());
  }

  /** The suspension stops logins by LDAP and single sign-on too, which no new password does. */
  CompletionStage<List<Action>> access() {
    MailSystem mail = services.mail();
    return completedStage(
        List.of(
            new Action(
                Kind.ACCESS.of(""),
                () ->
                    mail.identities()
                        .suspensions()
                        .suspend(leaver, Suspension.forwarding(order.party()))
                        .thenCompose(done -> mail.credentialReset().lock(leaver))
                        .thenCompose(done -> services.inspector().revokeAccess(leaver)))));
  }

  /** The tokens go first, because they are found through the roles. */
  CompletionStage<List<Action>> roles() {
    AccessControl access = services.access();
    Supplier<CompletionStage<?>> demote =
        () -> new IssuedTokens(access).revokeAll(leaver).thenCompose(done -> access.demote(leaver));
    return access
        .administeredBy(leaver)
        .thenApply(
            domains ->
                domains.stream()
                    .map(domain -> new Action(Kind.ADMINISTRATOR.of(domain), demote))
                    .toList());
  }

  /** Any script could also discard or reject the successor's mail, or answer in its own words. */
  CompletionStage<List<Action>> filters() {
    MailSystem mail = services.mail();
    IdentityRecipients identities = new IdentityRecipients(mail.accountData());
    CompletionStage<List<Action>> script =
        mail.scripts()
            .all(leaver)
            .thenApply(
                all ->
                    all.active().stream()
                        .map(
                            active ->
                                new Action(
                                    Kind.SCRIPT.of(describe(active)),
                                    () -> mail.scripts().change(leaver, SieveScripts::deactivate)))
                        .toList());
    CompletionStage<List<Action>> copies =
        identities
            .list(leaver)
            .thenApply(
                all ->
                    all.stream()
                        .map(each -> Kind.BCC.of(each.address()))
                        .distinct()
                        .map(item -> new Action(item, () -> identities.clear(leaver)))
                        .toList());
    return Stages.flatMap(List.of(script, copies, oldReply()), actions -> actions);
  }

  CompletionStage<List<Action>> grants() {
    MailSystem mail = services.mail();
    return mail.sharing()
        .grantsTo(leaver)
        .thenApply(
            all ->
                all.stream()
                    .map(
                        grant ->
                            new Action(
                                Kind.GRANT.of(describe(grant)),
                                () ->
                                    ScheduledSubmissions.cancelInTeam(
                                            mail.accountData(), grant.owner(), leaver)
                                        .thenCompose(
                                            done -> mail.sharing().unshare(grant.owner(), leaver))))
                    .toList());
  }

  /** A suspension leaves the team grants on the account in force. */
  CompletionStage<List<Action>> oldShares() {
    Optional<String> ordered = order.successorKey().filter(any -> order.options().shares());
    return services
        .mail()
        .sharing()
        .grantsBy(leaver)
        .thenApply(
            all ->
                all.stream()
                    .filter(grant -> grant.team().isPresent())
                    .map(Access::user)
                    .filter(user -> !ordered.equals(Optional.of(user.key())))
                    .map(this::oldShare)
                    .toList());
  }

  private Action oldShare(AccountId user) {
    return order.formerSuccessorKeys().contains(user.key())
        ? new Action(
            Kind.SHARE_ENDED.of(user.address()),
            () -> services.mail().sharing().unshare(leaver, user))
        : new Action(Kind.SHARE_KEPT.of(user.address()), Stages::done);
  }

  private CompletionStage<List<Action>> oldReply() {
    VacationSettingsStore store = services.mail().vacationSettings();
    return store
        .settings(leaver)
        .thenApply(
            old ->
                old.isEnabled() && !order.options().reply().equals(Optional.of(old))
                    ? List.of(
                        new Action(
                            Kind.REPLY_ENDED.of(old.subject().orElse("")),
                            () -> store.change(leaver, any -> VacationSettings.NONE)))
                    : List.of());
  }

  private boolean isOrdered(Aliases.Forward forward) {
    return order.options().forwards()
        && forward.targets().stream()
            .allMatch(
                to -> to.toString().equalsIgnoreCase(order.options().successor().orElseThrow()));
  }

  private CompletionStage<Void> endForward() {
    Directory directory = services.mail().directory();
    return directory
        .listing()
        .forwardOf(leaver)
        .thenCompose(found -> found.isEmpty() ? Stages.done() : directory.removeForward(leaver));
  }

  private static String describe(Access grant) {
    String rights =
        grant
            .team()
            .map(
                team ->
                    (team.isReadOnly() ? "read-only" : "read-write")
                        + (team.maySendAs() ? ", send-as" : ""))
            .orElse("folders: " + grant.folders().size());
    return grant.owner().address() + " (" + rights + ")";
  }

  private static String describe(SieveScript script) {
    List<String> outbound = new OutboundActions(OtherUsersNamespace.PREFIX).of(script.text());
    return script.name() + (outbound.isEmpty() ? "" : " (" + String.join(", ", outbound) + ")");
  }
}
