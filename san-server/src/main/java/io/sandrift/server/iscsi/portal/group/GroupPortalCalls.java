package io.sandrift.server.iscsi.portal.group;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The calls between servers that back up a group portal's election: they confirm the holder while
 * ZooKeeper is unreachable, detect a dead holder, and announce a vacancy. Safe for all threads;
 * calls block.
 */
final class GroupPortalCalls {

  private static final Duration ANSWER_TIMEOUT = Duration.ofMillis(800);
  private static final byte[] NOTHING = {};

  private enum Vote {
    /** The peer knows of no holder other than this server. */
    AGREES,
    NAMES_ANOTHER,
    /** The peer has no such group portal, and so won't take it over. */
    TAKES_NO_PART,
    UNREACHABLE,
    SILENT
  }

  private final ServerId self;
  private final PeerRpc peers;
  private final Supplier<Set<ServerId>> members;
  private final Topic<byte[], byte[]> whoHolds;
  private final Topic<byte[], byte[]> vacant;

  GroupPortalCalls(String portal, ServerId self, PeerCalls peers, Supplier<Set<ServerId>> members) {
    this.self = self;
    this.peers = new PeerRpc(peers);
    this.members = members;
    this.whoHolds = Topic.binary("group.holder/" + portal);
    this.vacant = Topic.binary("group.vacant/" + portal);
  }

  /**
   * Starts answering the other servers.
   *
   * @param stand makes this server run for a vacant portal at once; completes when it has tried
   */
  void answer(Supplier<Optional<ServerId>> holder, Supplier<CompletableFuture<Void>> stand) {
    peers.serve(
        whoHolds,
        (from, request) ->
            CompletableFuture.completedFuture(
                holder.get().map(ServerId::value).orElse("").getBytes(StandardCharsets.UTF_8)));
    peers.serve(vacant, (from, request) -> stand.get().thenApply(stood -> NOTHING));
  }

  /**
   * Whether a majority of servers, including this one, regard this server as the holder, and none
   * names another. This distinguishes a ZooKeeper outage from a holder that is cut off.
   */
  boolean confirm() {
    List<CompletableFuture<Vote>> asked =
        others().map(other -> ask(other, ANSWER_TIMEOUT)).toList();
    List<Vote> votes =
        asked.stream()
            .map(CompletableFuture::join)
            .filter(vote -> vote != Vote.TAKES_NO_PART)
            .toList();
    int agreeing = 1 + Collections.frequency(votes, Vote.AGREES);
    return !votes.contains(Vote.NAMES_ANOTHER) && 2 * agreeing > 1 + votes.size();
  }

  /** Whether connections to a server fail; false if in doubt. */
  boolean isUnreachable(ServerId server) {
    return ask(server, HolderElection.BEAT.dividedBy(2)).join() == Vote.UNREACHABLE;
  }

  /** Tells the other servers that the portal is vacant, and waits until they have reacted. */
  void tellVacant() {
    CompletableFuture.allOf(
            others()
                .map(other -> peers.ask(other, vacant, NOTHING, ANSWER_TIMEOUT))
                .toArray(CompletableFuture[]::new))
        .exceptionally(failure -> null)
        .join();
  }

  private Stream<ServerId> others() {
    return members.get().stream().filter(server -> !server.equals(self));
  }

  private CompletableFuture<Vote> ask(ServerId server, Duration limit) {
    return peers
        .ask(server, whoHolds, NOTHING, limit)
        .handle((answer, failure) -> failure == null ? voteOf(answer) : voteOf(failure));
  }

  private Vote voteOf(byte[] answer) {
    String named = new String(answer, StandardCharsets.UTF_8);
    return named.isEmpty() || named.equals(self.value()) ? Vote.AGREES : Vote.NAMES_ANOTHER;
  }

  private static Vote voteOf(Throwable failure) {
    if (!(failure instanceof PeerException refusal)) {
      return Vote.SILENT;
    }
    return switch (refusal.reason()) {
      case UNKNOWN_TOPIC -> Vote.TAKES_NO_PART;
      case UNREACHABLE -> Vote.UNREACHABLE;
      default -> Vote.SILENT;
    };
  }
}
