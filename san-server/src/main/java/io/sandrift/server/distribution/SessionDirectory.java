package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerRpc;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Asks all servers about their sessions. Safe for all threads. */
final class SessionDirectory {

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);

  private final DistributionEnvironment environment;
  private final PeerRpc rpc;

  SessionDirectory(DistributionEnvironment environment, PeerRpc rpc) {
    this.environment = environment;
    this.rpc = rpc;
  }

  /** Returns the sessions with this id. */
  CompletableFuture<SessionSurvey> survey(String id) {
    List<ServerId> asked = environment.members();
    return rpc.askAll(
            asked,
            DistributionMessages.SESSIONS,
            new DistributionMessages.Which(id, Integer.MAX_VALUE),
            ANSWER_LIMIT)
        .thenApply(
            answers ->
                new SessionSurvey(
                    answers.values().stream()
                        .flatMap(each -> each.sessions().stream())
                        .sorted(
                            Comparator.comparing(SessionInfo::server)
                                .thenComparing(SessionInfo::volume)
                                .thenComparing(SessionInfo::id))
                        .toList(),
                    asked.stream().filter(server -> !answers.containsKey(server)).toList()));
  }

  /**
   * Returns the decisions of all servers that answer, newest first.
   *
   * @param further more decisions, to be merged in by time
   */
  CompletableFuture<List<Assignment>> assignments(
      DistributionMessages.Which which, List<Assignment> further) {
    return rpc.askAll(environment.members(), DistributionMessages.ASSIGNMENTS, which, ANSWER_LIMIT)
        .thenApply(
            answers ->
                Stream.concat(
                        further.stream(),
                        answers.values().stream().flatMap(each -> each.assignments().stream()))
                    .sorted(Comparator.comparingLong(Assignment::atMillis).reversed())
                    .limit(which.most())
                    .toList());
  }
}
