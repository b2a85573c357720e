package io.sandrift.server.monitoring.audit.forward;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.audit.AuditBatch;
import io.sandrift.server.monitoring.audit.AuditPosition;
import io.sandrift.server.monitoring.audit.AuditSeries;
import io.sandrift.server.monitoring.notify.transport.DeliveryException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The second copy of this server's audit log. The server that keeps it also keeps the positions, so
 * one that is new, or has lost its disk, gets the whole log.
 */
final class CopyDestination implements AuditDestination {

  /** An idle server still confirms this often that the copy is complete. */
  static final Duration CONFIRM_EVERY = Duration.ofMinutes(1);

  /** Calls {@link AuditCopies#add} at another server. */
  interface Transport {
    AuditCopies.Kept send(ServerId keeper, AuditCopies.Addition addition) throws DeliveryException;
  }

  private final Supplier<Optional<Member>> keepers;
  private final long maxFileBytes;
  private final String log;
  private final Transport transport;
  private final InstantSource clock;
  private volatile Optional<Member> keeper = Optional.empty();
  private volatile AuditCopies.Kept kept = AuditCopies.Kept.NOTHING;
  private Instant lastSent = Instant.EPOCH;

  /**
   * @param keepers gives the server that is to keep the copy now
   * @param log the id of this server's log
   */
  CopyDestination(
      Supplier<Optional<Member>> keepers,
      long maxFileBytes,
      String log,
      Transport transport,
      InstantSource clock) {
    this.keepers = keepers;
    this.maxFileBytes = maxFileBytes;
    this.log = log;
    this.transport = transport;
    this.clock = clock;
  }

  /** Chooses the next server by id, in a ring, and prefers one in another zone. */
  static Optional<Member> choose(Member self, List<Member> candidates) {
    return candidates.stream()
        .filter(other -> !other.id().equals(self.id()))
        .min(
            Comparator.comparing((Member other) -> other.zone().equals(self.zone()))
                .thenComparing(other -> other.id().compareTo(self.id()) < 0)
                .thenComparing(Member::id));
  }

  @Override
  public AuditPosition position(AuditSeries series) {
    return kept.position(series);
  }

  @Override
  public void send(List<AuditBatch> batches, Instant readAt) throws DeliveryException {
    Optional<Member> chosen = keepers.get();
    keeper = chosen;
    if (chosen.isEmpty()) {
      throw new DeliveryException("no other server can keep it; start, upgrade or add one");
    }
    kept =
        transport.send(
            chosen.get().id(), new AuditCopies.Addition(batches, readAt, maxFileBytes, log));
    lastSent = readAt;
  }

  /** A member's record also changes when it restarts, perhaps with an empty disk. */
  @Override
  public boolean isDue() {
    return !keepers.get().equals(keeper)
        || Duration.between(lastSent, clock.instant()).abs().compareTo(CONFIRM_EVERY) >= 0;
  }

  @Override
  public String name() {
    return keeper.map(member -> member.id().value()).orElse("");
  }

  @Override
  public @Nullable Instant lastDelivered() {
    return kept.completeAt();
  }

  @Override
  public long lost() {
    return 0;
  }
}
