package io.sandrift.server.hosting;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.SpaceReclaimer;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Asks a partition's servers to free space when a write has found a disk full. Only the server
 * itself knows which of its disks is full, and whether it can purge trash there or move partitions
 * away. Safe for all threads; doesn't block.
 */
public final class SpaceRequests implements SpaceReclaimer {
  private record Question() {}

  private record Answer(boolean isMakingRoom) {}

  private static final Topic<Question, Answer> TOPIC =
      Topic.json("space.make-room", Question.class, Answer.class);

  private static final Duration DEADLINE = Duration.ofSeconds(10);

  /** A server that is still freeing space after this time says so, and is asked again. */
  private static final long ANSWER_MILLIS = 1000;

  private final Function<ServerId, CompletableFuture<Boolean>> ask;
  private final Map<ServerId, AtomicBoolean> isAsking = new ConcurrentHashMap<>();

  /** For each server, when the last request was sent that it declined or didn't answer. */
  private final Map<ServerId, Long> declinedNanos = new ConcurrentHashMap<>();

  public SpaceRequests(PeerRpc peers) {
    this(
        server ->
            peers.ask(server, TOPIC, new Question(), DEADLINE).thenApply(Answer::isMakingRoom));
  }

  SpaceRequests(Function<ServerId, CompletableFuture<Boolean>> ask) {
    this.ask = ask;
  }

  /**
   * Starts answering other servers' requests for space.
   *
   * @param reclaimers each starts freeing space without blocking, and tells whether waiting may
   *     help
   */
  public static void serve(PeerRpc peers, List<Supplier<CompletableFuture<Boolean>>> reclaimers) {
    peers.serve(
        TOPIC,
        (from, question) ->
            reclaimers.stream()
                .map(Supplier::get)
                .map(reclaimer -> reclaimer.exceptionally(failure -> false))
                .reduce((one, other) -> one.thenCombine(other, Boolean::logicalOr))
                .orElseThrow()
                .completeOnTimeout(true, ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                .thenApply(Answer::new));
  }

  /**
   * A write waits until each server has declined a request that was sent after the write was
   * refused.
   */
  @Override
  public boolean askFor(Collection<ServerId> servers, long sinceNanos) {
    List<ServerId> undecided =
        servers.stream().filter(server -> !hasDeclined(server, sinceNanos)).toList();
    undecided.forEach(this::askOnce);
    return !undecided.isEmpty();
  }

  private boolean hasDeclined(ServerId server, long sinceNanos) {
    Long declined = declinedNanos.get(server);
    return declined != null && declined - sinceNanos >= 0;
  }

  private void askOnce(ServerId server) {
    AtomicBoolean isInFlight = isAsking.computeIfAbsent(server, first -> new AtomicBoolean());
    if (isInFlight.getAndSet(true)) {
      return;
    }
    long sentNanos = System.nanoTime();
    ask.apply(server)
        .exceptionally(failure -> false)
        .thenAccept(
            isMakingRoom -> {
              if (!isMakingRoom) {
                declinedNanos.put(server, sentNanos);
              }
              isInFlight.set(false);
            })
        .exceptionally(FaultHandler::endOfChain);
  }
}
