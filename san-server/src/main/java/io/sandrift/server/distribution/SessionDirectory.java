package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.iscsi.session.SessionIdentity;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.PeerRpc;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Sends requests about sessions to the cluster's servers: finds a session, collects the logged
 * decisions, ends sessions, and checks whether a session belongs to another CHAP user. Thread-safe.
 */
final class SessionDirectory {

  private static final Duration RPC_TIMEOUT = Duration.ofSeconds(3);

  /** The timeout of each request that a login waits for. */
  private static final Duration LOGIN_RPC_TIMEOUT = Duration.ofSeconds(1);

  /** A session has ended only when none of its I/O is in flight, which a hung disk may delay. */
  private static final Duration END_TIMEOUT = Duration.ofSeconds(4);

  private final DistributionEnvironment environment;
  private final PeerRpc rpc;

  SessionDirectory(DistributionEnvironment environment, PeerRpc rpc) {
    this.environment = environment;
    this.rpc = rpc;
  }

  /** Returns the sessions with this id. */
  CompletableFuture<ClusterSessions> find(String id) {
    List<ServerId> asked = environment.members();
    return rpc.askAll(
            asked,
            DistributionMessages.SESSIONS,
            new DistributionMessages.SessionSelector(id, Integer.MAX_VALUE),
            RPC_TIMEOUT)
        .thenApply(
            answers ->
                new ClusterSessions(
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
      DistributionMessages.SessionSelector which, List<Assignment> further) {
    return rpc.askAll(environment.members(), DistributionMessages.ASSIGNMENTS, which, RPC_TIMEOUT)
        .thenApply(
            answers ->
                Stream.concat(
                        further.stream(),
                        answers.values().stream().flatMap(each -> each.assignments().stream()))
                    .sorted(Comparator.comparingLong(Assignment::atMillis).reversed())
                    .limit(which.most())
                    .toList());
  }

  /** See {@link Distribution#end}. */
  CompletableFuture<List<SessionInfo>> end(List<SessionInfo> sessions, String reason) {
    List<CompletableFuture<Boolean>> ending =
        sessions.stream()
            .map(
                session ->
                    rpc.ask(
                            new ServerId(session.server()),
                            DistributionMessages.END,
                            new DistributionMessages.End(session.id(), reason),
                            END_TIMEOUT)
                        .handle((done, failure) -> failure == null && done.ok()))
            .toList();
    return CompletableFuture.allOf(ending.toArray(CompletableFuture[]::new))
        .thenApply(
            nothing ->
                IntStream.range(0, sessions.size())
                    .filter(i -> ending.get(i).join())
                    .mapToObj(sessions::get)
                    .toList());
  }

  /** See {@link Distribution#belongsToAnotherUser}. */
  CompletableFuture<Boolean> isAnotherUsers(SessionIdentity identity) {
    return environment
        .serverOfLogin(identity)
        .orTimeout(LOGIN_RPC_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .handle(
            (server, unknown) ->
                environment.othersAmong(
                    unknown == null ? server.stream().toList() : environment.members()))
        .thenCompose(servers -> isAnotherUsersAt(servers, identity));
  }

  private CompletableFuture<Boolean> isAnotherUsersAt(
      List<ServerId> servers, SessionIdentity identity) {
    DistributionMessages.SessionSelector which =
        new DistributionMessages.SessionSelector(identity.id(), 1);
    return rpc.askAll(servers, DistributionMessages.SESSIONS, which, LOGIN_RPC_TIMEOUT)
        .thenApply(
            answers -> {
              for (ServerId server : environment.members()) {
                if (servers.contains(server) && !answers.containsKey(server)) {
                  throw new PeerException(
                      PeerException.Reason.NO_ANSWER, server + " doesn't answer");
                }
              }
              return answers.values().stream()
                  .flatMap(each -> each.sessions().stream())
                  .anyMatch(
                      session ->
                          session.user() != null
                              && !session.user().equals(identity.user())
                              && session.isid().equals(identity.isid().toString()));
            });
  }
}
