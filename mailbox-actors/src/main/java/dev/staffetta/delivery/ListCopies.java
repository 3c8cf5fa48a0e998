package dev.staffetta.delivery;

import dev.staffetta.dmarc.DmarcCheck;
import dev.staffetta.dmarc.DmarcPolicy;
import dev.staffetta.dmarc.DmarcVerdict;
import dev.staffetta.domain.DistributionList;
import dev.staffetta.lists.ListHeader;
import dev.staffetta.model.AuthorAuthentication;
import dev.staffetta.model.Envelope;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.DkimSigningService;
import dev.staffetta.ports.DnsResolver;
import dev.staffetta.ports.HeaderRewrittenMessage;
import dev.staffetta.ports.SpooledMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.util.ByteString;

/** Makes the copies that the members of a distribution list get. Each is a streamed view. */
public final class ListCopies {
  private static final long DNS_TIMEOUT_IN_SECONDS = 10;

  private final DmarcCheck dmarc;
  private final DkimSigningService signatures;
  private final Materializer materializer;

  public ListCopies(DnsResolver names, DkimSigningService signatures, Materializer materializer) {
    this.dmarc = new DmarcCheck(names);
    this.signatures = signatures;
    this.materializer = materializer;
  }

  /** A message as it is relayed. */
  record Outbound(Envelope envelope, SpooledMessage message, RelayHeaderInfo header) {}

  /** For accounts of this cluster, which always see the real author. */
  CompletionStage<SpooledMessage> local(DistributionList list, SpooledMessage message) {
    return ListHeader.read(message, materializer)
        .thenCompose(header -> EditedMessage.of(message, header.edits(list, false), materializer));
  }

  /** For members on other servers. */
  CompletionStage<Outbound> outbound(DistributionList list, Outbound posted) {
    return ListHeader.read(posted.message(), materializer)
        .thenCompose(
            header ->
                needsRewriting(list, posted.envelope(), header)
                    .thenCompose(rewrites -> outbound(list, posted, header, rewrites)));
  }

  private CompletionStage<Outbound> outbound(
      DistributionList list, Outbound posted, ListHeader header, boolean rewrites) {
    Envelope envelope = rewrites ? fromPostmaster(list, posted.envelope()) : posted.envelope();
    return EditedMessage.of(posted.message(), header.edits(list, rewrites), materializer)
        .thenApply(edited -> new Outbound(envelope, edited, posted.header()))
        // Signing an unverified From in the list's own domain would make a forgery pass DMARC.
        .thenCompose(
            copy ->
                rewrites || (list.policy().addsListId() && isVerified(posted.envelope()))
                    ? signed(list, copy)
                    : CompletableFuture.completedStage(copy));
  }

  /** Mail that already failed DMARC here keeps its From: the list does not vouch for it. */
  private CompletionStage<Boolean> needsRewriting(
      DistributionList list, Envelope envelope, ListHeader header) {
    if (!list.policy().rewritesFrom()
        || header.authorDomains().domains().isEmpty()
        || envelope.dmarcFailure().filter(failure -> !failure.isTemporary()).isPresent()
        || (isVerified(envelope) && header.isFrom(list.address().domain()))) {
      return CompletableFuture.completedStage(false);
    }
    // When DNS fails, a needless rewrite costs less than a bounce.
    return dmarc
        .check(header.authorDomains(), Optional.empty(), List.of())
        .thenApply(
            result ->
                result.policy() != DmarcPolicy.NONE || result.verdict() == DmarcVerdict.TEMPERROR)
        .toCompletableFuture()
        .completeOnTimeout(true, DNS_TIMEOUT_IN_SECONDS, TimeUnit.SECONDS);
  }

  private static boolean isVerified(Envelope envelope) {
    return envelope.options().submitter().isPresent()
        || envelope.author() == AuthorAuthentication.PASS;
  }

  /** RFC 5321 3.9.2: bounces go to whoever maintains the list. This also aligns SPF. */
  private static Envelope fromPostmaster(DistributionList list, Envelope envelope) {
    return new Envelope(
        envelope.reversePath().map(any -> new MailAddress("postmaster", list.address().domain())),
        envelope.recipients(),
        envelope.options().with(Map.of()));
  }

  private CompletionStage<Outbound> signed(DistributionList list, Outbound copy) {
    SpooledMessage message = copy.message();
    SpooledMessage sent =
        new HeaderRewrittenMessage(
            message, message.content(), ByteString.emptyByteString(), copy.header().returnPath());
    return signatures
        .sign(list.address().domain(), sent.bytes())
        .thenApply(
            signature ->
                new Outbound(
                    copy.envelope(),
                    new HeaderRewrittenMessage(
                        sent,
                        message.content().derived("list", list.address().toString()),
                        signature.orElse(ByteString.emptyByteString()),
                        0),
                    copy.header().withoutReturnPath()));
  }
}
