package dev.staffetta.imap.session;

import dev.staffetta.imap.acl.OtherUsersNamespace;
import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.imap.reply.ImapFormatter;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.ports.QuotaAdministration;
import dev.staffetta.ports.Quotas;
import java.util.Optional;
import java.util.Set;

/**
 * Handles SETQUOTA (RFC 9208 4.1.3), and GETQUOTA of another account. Both are for domain
 * administrators, who name an account's quota root by its address.
 */
final class QuotaAdministrationHandler {
  private static final String STORAGE = "STORAGE";

  private QuotaAdministrationHandler() {}

  static void getQuota(ImapStepBuilder step, String root) {
    QuotaAdministration.Requester requester = requester(step);
    step.ask(
        environment -> environment.quotaAdministration().quota(requester, root),
        (t, quota) -> {
          if (quota.isLimited()) {
            t.send(QuotaHandler.line(ImapFormatter.astring(root), quota));
            t.ok("GETQUOTA completed");
          } else {
            t.no(ImapResponseCode.NONEXISTENT, "No such quota root");
          }
        });
  }

  /** An empty list removes the limit, and with it the root. */
  static void setQuota(ImapStepBuilder step, ImapCommand.SetQuota command) {
    if (!Set.of(STORAGE).containsAll(command.limits().keySet())) {
      step.no(ImapResponseCode.CANNOT, "STORAGE is the only quota resource");
      return;
    }
    long octets =
        Optional.ofNullable(command.limits().get(STORAGE))
            .map(QuotaAdministrationHandler::octets)
            .orElse(Quotas.UNLIMITED);
    QuotaAdministration.Requester requester = requester(step);
    String address = addressOf(step, command.root());
    step.ask(
        environment ->
            environment
                .quotaAdministration()
                .setQuota(requester, address, octets)
                .thenCompose(done -> environment.quotaAdministration().quota(requester, address)),
        (t, quota) -> {
          if (quota.isLimited()) {
            t.send(QuotaHandler.line(ImapFormatter.astring(command.root()), quota));
          }
          t.ok("SETQUOTA completed");
        });
  }

  /** Maps a quota root to an address. The roots that GETQUOTAROOT shows are accepted too. */
  private static String addressOf(ImapStepBuilder step, String root) {
    if (root.equals(QuotaHandler.ROOT)) {
      return step.account().address();
    }
    return OtherUsersNamespace.contains(root)
        ? root.substring(OtherUsersNamespace.PREFIX.length())
        : root;
  }

  /**
   * Converts STORAGE units to octets. A limit of 0 becomes the smallest quota, one octet, which
   * also allows no message.
   */
  private static long octets(long units) {
    return units > Quotas.UNLIMITED / QuotaHandler.UNIT_IN_OCTETS
        ? Quotas.UNLIMITED
        : Math.max(1, units * QuotaHandler.UNIT_IN_OCTETS);
  }

  private static QuotaAdministration.Requester requester(ImapStepBuilder step) {
    return new QuotaAdministration.Requester(
        step.account(),
        step.state().login().orElseThrow().authority().credential(),
        step.state().connection().remote().getAddress());
  }
}
