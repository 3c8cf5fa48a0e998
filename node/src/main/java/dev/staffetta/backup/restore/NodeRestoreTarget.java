package dev.staffetta.backup.restore;

import static dev.staffetta.backup.source.Blocking.await;

import dev.staffetta.backup.format.Protos;
import dev.staffetta.backup.proto.AccountOrigin;
import dev.staffetta.backup.proto.AccountStep;
import dev.staffetta.backup.proto.CollectionStep;
import dev.staffetta.backup.proto.DomainStep;
import dev.staffetta.backup.proto.FinishStep;
import dev.staffetta.backup.proto.FolderPosition;
import dev.staffetta.backup.proto.FolderStep;
import dev.staffetta.backup.proto.RestoreReply;
import dev.staffetta.backup.proto.RestoreStep;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.groupware.records.CollectionRestorer;
import dev.staffetta.ports.groupware.records.proto.RestorePage;
import dev.staffetta.sharding.Feature;
import dev.staffetta.store.Store;
import dev.staffetta.system.MailSystem;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.stream.Materializer;

/** Applies the steps of a partial restore through the ports. It changes nothing that exists. */
public final class NodeRestoreTarget implements RestoreTarget {
  private final MailSystem mail;
  private final Store store;
  private final DomainRestorer domains;
  private final AccountRestorer accounts;
  private final FolderRestorer folders;

  public NodeRestoreTarget(MailSystem mail, Store store, Materializer materializer) {
    this.mail = mail;
    this.store = store;
    this.domains = new DomainRestorer(mail, store);
    this.accounts = new AccountRestorer(mail, domains);
    this.folders = new FolderRestorer(mail, mail.folders(), materializer);
  }

  @Override
  public RestoreReply apply(RestoreStep step) {
    return switch (step.getStepCase()) {
      case CLUSTER ->
          RestoreReply.newBuilder().setName(store.cluster()).setGuardsAccess(true).build();
      case DOMAIN -> restore(step.getDomain());
      case ACCOUNT -> restore(step.getAccount());
      case FOLDER -> restore(step.getFolder());
      case COLLECTION -> restore(step.getCollection());
      case ALIAS -> new RoutingRestorer(mail, domains, step.getAlias()).restore();
      case SETTINGS -> created(domains.addSettings(step.getSettings()));
      case ROWS -> domains.addRows(step.getRows());
      case GRANT -> new GrantRestorer(mail).restore(step.getGrant());
      case FINISH -> finish(step.getFinish());
      case STEP_NOT_SET ->
          throw new IllegalArgumentException("this node does not know that step of a restore");
    };
  }

  @Override
  public FolderPosition append(Supplier<InputStream> batch) {
    try {
      return folders.append(batch.get());
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "the batch of messages is incomplete: " + e.getMessage(), e);
    }
  }

  /** The CLI of release 0.2.0 sends a domain without an origin or a finish step. */
  private RestoreReply restore(DomainStep step) {
    if (step.hasOrigin()) {
      return domains.begin(step);
    }
    RestoreReply reply = domains.begin(step.toBuilder().setAllowsNewOwner(true).build());
    domains.finish(step.getName());
    return reply;
  }

  /** The CLI of release 0.2.0 sends an account without an origin or a finish step. */
  private RestoreReply restore(AccountStep step) {
    if (step.hasOrigin()) {
      return accounts.begin(step);
    }
    AccountOrigin.Builder origin =
        AccountOrigin.newBuilder()
            .setKey(step.getKey())
            .setAddress(step.getAddress())
            .addLineage(step.getKey())
            .addMailboxes(MailboxId.INBOX);
    RestoreReply reply =
        accounts.begin(step.toBuilder().setOrigin(origin).setAllowsNewOwner(true).build());
    accounts.finish(RoutingRestorer.address(reply.getName()));
    return reply;
  }

  /** During an upgrade, a later batch may reach an older node, which has a lower limit. */
  private RestoreReply restore(FolderStep step) {
    RestoreReply reply = folders.begin(step);
    return store.finalizedLevel() >= Feature.BATCHED_REQUESTS.level()
        ? reply
        : reply.toBuilder().clearMaxBatchMessages().build();
  }

  private RestoreReply restore(CollectionStep step) {
    AccountId account =
        await(mail.directory().requireAccount(RoutingRestorer.address(step.getAddress())));
    if (step.getPage().isEmpty()) {
      await(mail.groupwareStore().restorer().setIncomplete(account, false));
      return RestoreReply.getDefaultInstance();
    }
    RestorePage page = Protos.parse(RestorePage.parser(), step.getPage());
    CollectionRestorer.Result result =
        await(
            mail.groupwareStore()
                .restorer()
                .restore(account, page, step.getIsOfRecreatedAccount()));
    RestoreReply.Builder reply = RestoreReply.newBuilder().setAddedObjects(result.added());
    if (result.changed() > 0) {
      reply.addOmissions(
          "the old versions of contacts and events that "
              + account
              + " has changed since; delete one to get it back");
    }
    return reply.build();
  }

  private RestoreReply finish(FinishStep step) {
    if (step.hasAccount()) {
      accounts.finish(RoutingRestorer.address(step.getAccount()));
    } else {
      domains.finish(step.getDomain());
    }
    return RestoreReply.getDefaultInstance();
  }

  /** Waits for a change; false if it was refused with {@code toleratedCode}. */
  static boolean isDone(CompletionStage<?> change, Refusal.Code toleratedCode) {
    try {
      await(change);
      return true;
    } catch (Refusal e) {
      if (e.code() != toleratedCode) {
        throw e;
      }
      return false;
    }
  }

  private static RestoreReply created(boolean isCreated) {
    return RestoreReply.newBuilder().setIsCreated(isCreated).build();
  }
}
