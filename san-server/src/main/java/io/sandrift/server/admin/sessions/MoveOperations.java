package io.sandrift.server.admin.sessions;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.Operation;
import io.sandrift.server.admin.http.OperationSource;
import io.sandrift.server.admin.query.GatheredReplies;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.distribution.BoundedMaps;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.net.Trace;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.api.operations.OperationState;
import io.sandrift.volume.api.operations.OperationView;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts asynchronous moves of iSCSI sessions between servers, and presents them as entries of
 * {@code /v1/operations}. Each server keeps the last {@link #MAX_MOVES} that it received, until it
 * stops; the queried server gathers them from all. Safe for all threads.
 */
public final class MoveOperations implements OperationSource {

  private static final String KIND = "move";
  private static final Topic<PeerQueries.Nothing, OperationView[]> TOPIC =
      PeerQueries.topic("admin.moves", PeerQueries.Nothing.class, OperationView[].class);
  private static final int MAX_MOVES = 500;

  private final Distribution distribution;
  private final ServerStatus status;
  private final PeerQueries peers;
  private final InstantSource clock;

  /** By id, the oldest first. Guarded by itself. */
  private final Map<String, Operation> moves = BoundedMaps.map(MAX_MOVES);

  /** Starts answering other servers' queries. */
  public MoveOperations(
      Distribution distribution, ServerStatus status, PeerQueries peers, InstantSource clock) {
    this.distribution = Objects.requireNonNull(distribution);
    this.status = Objects.requireNonNull(status);
    this.peers = Objects.requireNonNull(peers);
    this.clock = Objects.requireNonNull(clock);
    peers.serve(TOPIC, (from, question) -> own());
  }

  /**
   * Begins a move.
   *
   * @return the operation's id
   */
  String begin(String session, ServerId to, String reason, String by, Trace trace) {
    Operation begun =
        new Operation(
            KIND + "-" + trace,
            session,
            OperationState.RUNNING,
            0,
            "it is to move to " + to + ": " + reason,
            by,
            clock.instant(),
            null,
            Map.of("session", "/v1/sessions/" + session));
    put(begun);
    distribution
        .transfer(session, to, reason, trace)
        .whenComplete((nothing, failure) -> put(ended(begun, to, failure)))
        .exceptionally(FaultHandler::endOfChain);
    return begun.id();
  }

  @Override
  public String kind() {
    return KIND;
  }

  @Override
  public Listing list() {
    GatheredReplies<OperationView[]> gathered =
        GatheredReplies.ask(status, peers, TOPIC, new PeerQueries.Nothing());
    return new Listing(gathered.views().stream().flatMap(Stream::of).toList(), gathered.missing());
  }

  private Operation ended(Operation begun, ServerId to, @Nullable Throwable failure) {
    Throwable cause = failure != null && failure.getCause() != null ? failure.getCause() : failure;
    return new Operation(
        begun.id(),
        begun.target(),
        cause == null ? OperationState.DONE : OperationState.FAILED,
        cause == null ? 1 : 0,
        cause == null ? "it is at " + to : String.valueOf(cause.getMessage()),
        begun.by(),
        begun.started(),
        clock.instant(),
        begun.links());
  }

  private void put(Operation operation) {
    synchronized (moves) {
      moves.put(operation.id(), operation);
    }
  }

  private OperationView[] own() {
    synchronized (moves) {
      return moves.values().stream().map(Operation::view).toArray(OperationView[]::new);
    }
  }
}
