package io.sandrift.server.replication.reconcile;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.replication.reconcile.AdmissionMessages.Answer;
import io.sandrift.server.replication.reconcile.AdmissionMessages.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks other servers whether they accept new replicas, and caches their responses and free space.
 * Used by one thread.
 */
final class ReplicaDestinations {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaDestinations.class);

  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);
  private static final long RENEWAL_NANOS = NewReplicaAdmission.EXPIRY_NANOS / 5;
  private static final long FREE_SPACE_TTL_NANOS = Duration.ofSeconds(5).toNanos();

  private static final long BUSY_NANOS = Duration.ofMillis(300).toNanos();

  /**
   * A server's last answer.
   *
   * @param held how many of this server's transfers it has admitted
   * @param isBusy whether it has refused a requested transfer
   * @param hasAnswered false if it was silent; it then counts as having no free space
   */
  private record LastResponse(
      boolean hasAnswered, Answer answer, int held, boolean isBusy, long at, long validNanos) {}

  private final PeerRpc calls;
  private final LongSupplier nanoTime;
  private final Map<ServerId, LastResponse> heard = new HashMap<>();

  ReplicaDestinations(PeerCalls calls, LongSupplier nanoTime) {
    this.calls = new PeerRpc(calls);
    this.nanoTime = nanoTime;
  }

  /**
   * Returns false if the server has recently reported too little free space, or has failed to
   * answer.
   */
  boolean mayHaveSpace(ServerId server, Transfer transfer) {
    LastResponse last = heard.get(server);
    return last == null
        || NewReplicaAdmission.fits(transfer.bytes(), last.answer().freeBytes(transfer.terms()));
  }

  /**
   * Whether the server has recently reported too little free space. Silence, as from a starting
   * server, doesn't count.
   */
  boolean lacksSpace(ServerId server, Transfer transfer) {
    LastResponse last = heard.get(server);
    return last != null && last.hasAnswered() && !mayHaveSpace(server, transfer);
  }

  /**
   * A server's free space for rebuilds; 0 if it doesn't answer. Asks and waits, unless the server
   * has answered lately.
   *
   * @param inFlight as for {@link #ask}
   */
  long freeBytesAt(ServerId server, Map<ServerId, List<Transfer>> inFlight) {
    LastResponse last = heard.get(server);
    if (last == null || age(last) >= last.validNanos()) {
      Map<ServerId, List<Transfer>> noWishes = Map.of(server, List.of());
      ask(inFlight, noWishes);
    }
    return Objects.requireNonNull(heard.get(server)).answer().rebuildBytes();
  }

  /** Whether the server failed to answer the last request. */
  boolean isSilent(ServerId server) {
    LastResponse last = heard.get(server);
    return last != null && !last.hasAnswered();
  }

  /** Whether it has lately said that it uses its reserve. */
  boolean isOverfull(ServerId server) {
    LastResponse last = heard.get(server);
    return last != null && last.answer().roomBytes() < 0;
  }

  /**
   * Whether the server has just refused a transfer. Transfers to other servers go first meanwhile.
   */
  boolean isBusy(ServerId server) {
    LastResponse last = heard.get(server);
    return last != null && last.isBusy() && age(last) < BUSY_NANOS;
  }

  /**
   * Sends each server the changes to its transfers, and waits for the answers.
   *
   * @return for each server that was asked, the indexes of the requested transfers that it admits
   */
  Map<ServerId, BitSet> ask(
      Map<ServerId, List<Transfer>> inFlight, Map<ServerId, List<Transfer>> wished) {
    heard.values().removeIf(last -> age(last) >= last.validNanos());
    long began = nanoTime.getAsLong();
    Set<ServerId> servers = new HashSet<>(heard.keySet());
    servers.addAll(inFlight.keySet());
    servers.addAll(wished.keySet());
    record Call(ServerId server, Request request, CompletableFuture<Optional<Answer>> answer) {}
    List<Call> made = new ArrayList<>();
    for (ServerId server : servers) {
      Request request =
          new Request(
              inFlight.getOrDefault(server, List.of()), wished.getOrDefault(server, List.of()));
      if (isDue(server, request)) {
        made.add(new Call(server, request, call(server, request)));
      }
    }
    Map<ServerId, BitSet> admitted = new HashMap<>();
    for (Call call : made) {
      Optional<Answer> given = call.answer().join();
      Answer answer = given.orElseGet(() -> new Answer(0, 0, new BitSet()));
      int taken = answer.admitted().cardinality();
      long now = nanoTime.getAsLong();
      // A restarting or full server is soon asked again. A hung server is asked seldom,
      // because all builds wait for it.
      long valid =
          answer.rebuildBytes() <= 0 ? BUSY_NANOS + 2 * (now - began) : FREE_SPACE_TTL_NANOS;
      heard.put(
          call.server(),
          new LastResponse(
              given.isPresent(),
              answer,
              call.request().inFlight().size() + taken,
              taken < call.request().wished().size(),
              now,
              valid));
      admitted.put(call.server(), answer.admitted());
    }
    return admitted;
  }

  private boolean isDue(ServerId server, Request request) {
    LastResponse last = heard.get(server);
    return last == null
        || !request.wished().isEmpty()
        || request.inFlight().size() != last.held()
        || (last.held() > 0 && age(last) >= RENEWAL_NANOS);
  }

  private CompletableFuture<Optional<Answer>> call(ServerId server, Request request) {
    return calls
        .ask(server, AdmissionMessages.TOPIC, request.encode(), ANSWER_TIMEOUT)
        .thenApply(bytes -> Answer.decode(bytes, request))
        .thenApply(Optional::of)
        .exceptionally(
            failure -> {
              LOG.debug("server {} doesn't say whether it takes replicas", server, failure);
              return Optional.empty();
            });
  }

  private long age(LastResponse last) {
    return nanoTime.getAsLong() - last.at();
  }
}
