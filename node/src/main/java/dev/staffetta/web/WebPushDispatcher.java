package dev.staffetta.web;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.jmap.PushStates;
import dev.staffetta.jmap.push.PushSubscriptions;
import dev.staffetta.model.AccountId;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import javax.net.ssl.SSLContext;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends push notifications to the subscribed devices of accounts whose partitions this node leads
 * (RFC 8620 7.2). Devices learn what they missed while there was no leader with the next change: a
 * new leader's first push contains all states.
 */
final class WebPushDispatcher {
  private static final Logger LOG = LoggerFactory.getLogger(WebPushDispatcher.class);

  /** Before a device is told again whose service could not take it, and between two pushes. */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(30);

  private static final Duration BATCH_DELAY = Duration.ofSeconds(1);

  private final JmapPorts ports;
  private final AccountChangeFeeds feeds;
  private final BiFunction<ObjectNode, ObjectNode, CompletionStage<Integer>> service;
  private final BiConsumer<Duration, Runnable> timer;

  /**
   * Tells nobody yet.
   *
   * @param service sends a message to a subscription; gives the status of the answer
   * @param timer runs something later
   */
  WebPushDispatcher(
      JmapPorts ports,
      AccountChangeFeeds feeds,
      BiFunction<ObjectNode, ObjectNode, CompletionStage<Integer>> service,
      BiConsumer<Duration, Runnable> timer) {
    this.ports = ports;
    this.feeds = feeds;
    this.service = service;
    this.timer = timer;
  }

  /** Begins. */
  static void start(WebContext context) {
    try {
      WebPushDispatcher desk =
          new WebPushDispatcher(
              context.ports(),
              context.feeds(),
              new WebPushClient(
                      context.system(),
                      context.settings(),
                      SSLContext.getDefault(),
                      context.pushKey())
                  ::send,
              (pause, next) -> later(context.system(), pause, next));
      context.ports().accountData().onDue(AccountDataTypes.PUSH_SUBSCRIPTIONS, desk::askForCodes);
      context
          .ports()
          .accountData()
          .runWhilePresent(AccountDataTypes.PUSH_SUBSCRIPTIONS, desk::follow);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has TLS", e);
    }
  }

  private static void later(ActorSystem<?> system, Duration pause, Runnable next) {
    try {
      system.scheduler().scheduleOnce(pause, next, system.executionContext());
    } catch (IllegalStateException e) {
      LOG.debug("the actor system has stopped, and push notifications with it");
    }
  }

  /** Sends each new subscription its code, once: a client that misses it subscribes again. */
  private CompletionStage<Void> askForCodes(AccountId account) {
    return PushSubscriptions.change(
            account,
            ports.accountData(),
            Optional.empty(),
            all -> {
              Set<ObjectNode> asked = new HashSet<>();
              all.all()
                  .values()
                  .forEach(
                      each -> {
                        if (!each.has("isAsked")) {
                          asked.add(((ObjectNode) each).put("isAsked", true).deepCopy());
                        }
                      });
              return asked;
            })
        .thenAccept(
            asked ->
                asked.forEach(
                    subscription ->
                        service
                            .apply(subscription, verification(subscription))
                            .whenComplete(
                                (status, failure) -> {
                                  if (failure != null || status >= 300) {
                                    LOG.info(
                                        "{}: a push service did not accept the verification code: {}",
                                        account,
                                        failure == null ? status : failure.getMessage());
                                  }
                                })));
  }

  private static ObjectNode verification(ObjectNode subscription) {
    return JmapJson.object()
        .put("@type", "PushVerification")
        .put("pushSubscriptionId", subscription.path("id").asText())
        .put("verificationCode", subscription.path("code").asText());
  }

  /** Tells the devices of an account until the value is run. */
  Runnable follow(AccountId account) {
    AccountDevices followed = new AccountDevices(account);
    Runnable deaf = feeds.listenAsUser(account, followed::onChanged);
    return () -> {
      deaf.run();
      followed.end();
    };
  }

  /** The devices of one account. */
  private final class AccountDevices {
    private final AccountId account;

    /** What each subscription was told last. */
    private final Map<String, PushStates> told = new ConcurrentHashMap<>();

    /** Those whose service could not take it, until they are tried again. */
    private final Set<String> resting = ConcurrentHashMap.newKeySet();

    /** The newest states; guarded by this object's lock, as are the flags. */
    private PushStates now = PushStates.UNKNOWN;

    private boolean isTelling;

    /** Whether there was more to tell since it began. */
    private boolean isAgain;

    /** Another node leads the account, or it is no more. */
    private boolean isOver;

    AccountDevices(AccountId account) {
      this.account = account;
    }

    void onChanged(PushStates states) {
      synchronized (this) {
        now = states;
      }
      begin();
    }

    synchronized void end() {
      isOver = true;
    }

    private void begin() {
      synchronized (this) {
        isAgain = isTelling;
        if (isTelling || isOver) {
          return;
        }
        isTelling = true;
      }
      tell();
    }

    /** All devices but those that rest: nobody waits for another's service. */
    private void tell() {
      PushStates states;
      synchronized (this) {
        states = now;
      }
      ports
          .directory()
          .isSuspended(account)
          .thenCompose(
              isSuspended ->
                  isSuspended
                      ? CompletableFuture.completedStage(
                          PushSubscriptions.CODEC.decode(Optional.empty()))
                      : PushSubscriptions.withoutRevoked(account, ports))
          .thenCompose(
              all -> {
                CompletionStage<Void> told = CompletableFuture.completedStage(null);
                Instant time = Instant.now();
                for (String id : all.all().keySet()) {
                  Optional<ObjectNode> subscription =
                      all.find(id, time)
                          .filter(PushSubscriptions::isVerified)
                          .filter(there -> !resting.contains(id));
                  if (subscription.isPresent()) {
                    told = told.thenCombine(tell(subscription.get(), states), (one, more) -> null);
                  }
                }
                return told;
              })
          .whenComplete(
              (told, failure) ->
                  timer.accept(
                      failure == null ? BATCH_DELAY : RETRY_DELAY, () -> goOn(failure == null)));
    }

    private void goOn(boolean isTold) {
      synchronized (this) {
        isTelling = !isOver && (isAgain || !isTold);
        isAgain = false;
        if (!isTelling) {
          return;
        }
      }
      tell();
    }

    private void rest(String id) {
      resting.add(id);
      timer.accept(
          RETRY_DELAY,
          () -> {
            resting.remove(id);
            begin();
          });
    }

    private CompletionStage<Void> tell(ObjectNode subscription, PushStates states) {
      String id = subscription.path("id").asText();
      Optional<ObjectNode> change =
          states.changeSince(
              told.getOrDefault(id, PushStates.UNKNOWN),
              type -> PushSubscriptions.wants(subscription, type));
      if (change.isEmpty()) {
        return CompletableFuture.completedStage(null);
      }
      return service
          .apply(subscription, change.get())
          .handle(
              (status, failure) -> {
                if (failure != null) {
                  LOG.debug(
                      "{}: cannot send a push notification now: {}", account, failure.toString());
                  rest(id);
                } else if (status == 404 || status == 410) {
                  return forget(id); // RFC 8030 7.3: it is no more.
                } else if (status < 300 || (status >= 400 && status < 500 && status != 429)) {
                  told.put(id, states);
                } else {
                  rest(id);
                }
                return CompletableFuture.<Void>completedStage(null);
              })
          .thenCompose(done -> done);
    }

    private CompletionStage<Void> forget(String id) {
      told.remove(id);
      return PushSubscriptions.change(
          account,
          ports.accountData(),
          Optional.empty(),
          all -> {
            all.byId().remove(id);
            return null;
          });
    }
  }
}
