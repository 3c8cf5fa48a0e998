package dev.staffetta.store.link;

import dev.staffetta.store.api.FollowerTerm;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.util.LifeCycle;

/**
 * Reads a {@link FollowerTerm} on a follower, carries it over a link, and checks it on a leader.
 */
public final class FollowerTerms {
  // Fields that are added to Ratis' request header. Ratis and earlier releases ignore them.
  private static final int GROUP_FIELD = 1000;
  private static final int NODE_FIELD = 1001;
  private static final int TERM_FIELD = 1002;

  private FollowerTerms() {}

  /**
   * The current term of a voting follower that has accepted a leader in it. A replica that has only
   * read its term from disk has none: its directory may have been rolled back, which it learns when
   * a peer connects.
   */
  public static Optional<FollowerTerm> of(RaftServer.Division replica) {
    DivisionInfo info = replica.getInfo();
    long term = info.getCurrentTerm();
    boolean isVotingFollower =
        info.isFollower()
            && info.getLifeCycleState() == LifeCycle.State.RUNNING
            && info.getLeaderId() != null
            && replica.getRaftConf().getPeer(replica.getId()) != null;
    return isVotingFollower
        ? Optional.of(
            new FollowerTerm(
                name(replica.getMemberId().getGroupId()), replica.getId().toString(), term))
        : Optional.empty();
  }

  /**
   * Whether a replica is the ready leader of a follower's term, and the two are a quorum. Then no
   * later leader was elected before the term was read, so everything that had been committed by
   * then is within this replica's commit index.
   */
  public static boolean confirms(FollowerTerm follower, RaftServer.Division replica) {
    DivisionInfo info = replica.getInfo();
    // The term is read before and after the rest, so that all of it is of that term.
    return follower.group().equals(name(replica.getMemberId().getGroupId()))
        && info.getCurrentTerm() == follower.term()
        && info.isLeaderReady()
        && isQuorum(replica.getId(), RaftPeerId.valueOf(follower.node()), replica.getRaftConf())
        && info.getCurrentTerm() == follower.term();
  }

  /** During a membership change, a quorum needs a majority of the previous peers too. */
  static boolean isQuorum(RaftPeerId leader, RaftPeerId follower, RaftConfiguration peers) {
    List<RaftPeerId> both = List.of(leader, follower);
    return isMajority(both, peers.getCurrentPeers())
        && (peers.getPreviousPeers().isEmpty() || isMajority(both, peers.getPreviousPeers()));
  }

  private static boolean isMajority(List<RaftPeerId> nodes, Collection<RaftPeer> voters) {
    return voters.stream().map(RaftPeer::getId).filter(nodes::contains).count() > voters.size() / 2;
  }

  /** Adds a term to a request's header, whose own group a recovery may have replaced meanwhile. */
  static void write(FollowerTerm follower, RaftRpcRequestProto.Builder header) {
    header.setUnknownFields(
        UnknownFieldSet.newBuilder()
            .mergeLengthDelimitedField(GROUP_FIELD, ByteString.copyFromUtf8(follower.group()))
            .mergeLengthDelimitedField(NODE_FIELD, ByteString.copyFromUtf8(follower.node()))
            .addField(
                TERM_FIELD, UnknownFieldSet.Field.newBuilder().addVarint(follower.term()).build())
            .build());
  }

  static Optional<FollowerTerm> read(RaftRpcRequestProto header) {
    UnknownFieldSet fields = header.getUnknownFields();
    return fields.getField(TERM_FIELD).getVarintList().stream()
        .findFirst()
        .map(term -> new FollowerTerm(text(fields, GROUP_FIELD), text(fields, NODE_FIELD), term));
  }

  private static String text(UnknownFieldSet fields, int number) {
    return ByteString.copyFrom(fields.getField(number).getLengthDelimitedList()).toStringUtf8();
  }

  private static String name(RaftGroupId group) {
    return group.getUuid().toString();
  }
}
