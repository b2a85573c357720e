package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.listing.Order;
import io.sandrift.volume.listing.Slice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists, searches and counts the sessions of all servers. Each server filters and sorts its own
 * sessions, and sends no more than the requested page can need. Thread-safe.
 */
public final class SessionLists {
  /** The maximum number of sessions in one response; a call carries up to 4 MiB. */
  static final int MAX_SESSIONS_PER_RESPONSE = 1000;

  /** The sessions topic, with the extended request and response. */
  private static final Topic<PageRequest, PageResponse> PAGE =
      Topic.json(DistributionMessages.SESSIONS.name(), PageRequest.class, PageResponse.class);

  /** The sessions topic, with the basic request and the extended response. */
  private static final Topic<DistributionMessages.SessionSelector, PageResponse> STAMP =
      Topic.json(PAGE.name(), DistributionMessages.SessionSelector.class, PageResponse.class);

  private static final Duration RPC_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration STAMP_TIMEOUT = Duration.ofMillis(500);

  /** An id that no session has. */
  private static final String NO_SESSION = "-";

  /** Extends {@link DistributionMessages.SessionSelector}. */
  record PageRequest(String session, int most, @Nullable SessionQuery query, String after) {}

  /**
   * Extends {@link DistributionMessages.Sessions}.
   *
   * @param next see {@link Slice}; null if no query was applied
   * @param changes how many sessions have begun and ended at that server
   */
  record PageResponse(List<SessionInfo> sessions, @Nullable String next, int total, long changes) {}

  private final Supplier<List<ServerId>> members;
  private final PeerRpc rpc;
  private final AtomicLong changes = new AtomicLong();

  SessionLists(Supplier<List<ServerId>> members, PeerRpc rpc) {
    this.members = members;
    this.rpc = rpc;
  }

  /**
   * Starts to answer other servers' requests.
   *
   * @param own returns this server's sessions with an id, or all sessions for the empty id
   */
  void serve(Function<String, CompletableFuture<List<SessionInfo>>> own) {
    rpc.serve(
        PAGE,
        (from, request) ->
            own.apply(request.session()).thenApply(sessions -> answer(request, sessions)));
  }

  /** A session has begun or ended here. */
  void changed() {
    changes.incrementAndGet();
  }

  /**
   * One page; see {@link Order#slice}. With a cursor it costs as much as the first page, whereas
   * the sessions that an offset skips are fetched too.
   *
   * @throws IllegalArgumentException if the query's sort or the cursor is invalid
   */
  public CompletableFuture<SessionPage> page(
      SessionQuery query, String after, int offset, int limit) {
    Order<SessionInfo> order = query.order();
    order.check(after);
    // One extra session shows whether there is a next page.
    int needed = (int) Math.min(Integer.MAX_VALUE, 1L + offset + limit);
    List<ServerId> asked = members.get();
    Map<ServerId, PageResponse> answers = new ConcurrentHashMap<>();
    CompletableFuture<?>[] calls =
        asked.stream()
            .map(
                server ->
                    fetch(server, query, after, needed)
                        .thenAccept(answer -> answers.put(server, answer))
                        .exceptionally(silent -> null))
            .toArray(CompletableFuture[]::new);
    return CompletableFuture.allOf(calls)
        .thenApply(
            done -> {
              List<SessionInfo> sessions = new ArrayList<>();
              Map<ServerId, Integer> counts = new HashMap<>();
              answers.forEach(
                  (server, answer) -> {
                    sessions.addAll(answer.sessions());
                    counts.put(server, answer.total());
                  });
              return new SessionPage(
                  order.slice(sessions, after, offset, limit),
                  counts,
                  asked.stream().filter(server -> !counts.containsKey(server)).toList());
            });
  }

  /** Returns all matching sessions, by server and volume. */
  public CompletableFuture<ClusterSessions> listAll(SessionQuery query) {
    Comparator<SessionInfo> order =
        Comparator.comparing(SessionInfo::server).thenComparing(SessionInfo::volume);
    return page(query, "", 0, Integer.MAX_VALUE)
        .thenApply(
            page ->
                new ClusterSessions(
                    page.slice().elements().stream().sorted(order).toList(), page.silent()));
  }

  /** Returns the sessions of one server, without asking the others; none if it doesn't answer. */
  public CompletableFuture<List<SessionInfo>> listAt(ServerId server) {
    return fetch(server, SessionQuery.ALL, "", Integer.MAX_VALUE)
        .thenApply(PageResponse::sessions)
        .exceptionally(silent -> List.of());
  }

  /** Returns the number of sessions of each server that answers. */
  public CompletableFuture<Map<ServerId, Integer>> counts() {
    return page(SessionQuery.ALL, "", 0, 0).thenApply(SessionPage::counts);
  }

  /** A number that changes when a session begins or ends anywhere. No session is listed for it. */
  public CompletableFuture<Long> stamp() {
    return rpc.askAll(
            members.get(),
            STAMP,
            new DistributionMessages.SessionSelector(NO_SESSION, 0),
            STAMP_TIMEOUT)
        .thenApply(answers -> answers.values().stream().mapToLong(PageResponse::changes).sum());
  }

  private CompletableFuture<PageResponse> fetch(
      ServerId server, SessionQuery query, String after, int most) {
    PageRequest request =
        new PageRequest("", Math.min(most, MAX_SESSIONS_PER_RESPONSE), query, after);
    return rpc.ask(server, PAGE, request, RPC_TIMEOUT)
        .thenCompose(
            first -> {
              String next = first.next();
              return next == null || next.isEmpty() || most <= MAX_SESSIONS_PER_RESPONSE
                  ? CompletableFuture.completedFuture(first)
                  : fetch(server, query, next, most - MAX_SESSIONS_PER_RESPONSE)
                      .thenApply(rest -> joined(first, rest));
            });
  }

  /** A session whose counters have grown between the two answers may be in both. */
  private static PageResponse joined(PageResponse first, PageResponse rest) {
    Map<String, SessionInfo> byId = new LinkedHashMap<>();
    Stream.concat(first.sessions().stream(), rest.sessions().stream())
        .forEach(each -> byId.put(each.id(), each));
    return new PageResponse(List.copyOf(byId.values()), rest.next(), rest.total(), rest.changes());
  }

  private PageResponse answer(PageRequest request, List<SessionInfo> sessions) {
    SessionQuery query = request.query();
    if (query == null) {
      return new PageResponse(sessions, null, sessions.size(), changes.get());
    }
    List<SessionInfo> matching = query.matching(sessions);
    Slice<SessionInfo> slice = query.order().slice(matching, request.after(), 0, request.most());
    return new PageResponse(slice.elements(), slice.next(), matching.size(), changes.get());
  }
}
