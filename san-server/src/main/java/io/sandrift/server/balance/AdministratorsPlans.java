package io.sandrift.server.balance;

import io.sandrift.server.replication.repartition.Repartitioner;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.repartition.PlanRecord;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Finds the lineages that an administrator's plan has laid out lately, so that the planner leaves
 * their primaries alone. Used by one thread.
 */
final class AdministratorsPlans {

  private static final Duration RESPECTED_FOR = Duration.ofDays(1);
  private static final Duration READ_INTERVAL = Duration.ofSeconds(10);

  private final Supplier<List<PlanRecord>> history;
  private final InstantSource clock;
  private Instant readAt = Instant.EPOCH;
  private Set<VolumeId> lineages = Set.of();

  AdministratorsPlans(Supplier<List<PlanRecord>> history, InstantSource clock) {
    this.history = history;
    this.clock = clock;
  }

  /** Blocks on ZooKeeper now and then. */
  Set<VolumeId> lineages() {
    Instant now = clock.instant();
    if (Duration.between(readAt, now).abs().compareTo(READ_INTERVAL) >= 0) {
      lineages =
          history.get().stream()
              .filter(record -> Repartitioner.isByHand(record) && isRecent(record, now))
              .flatMap(record -> record.plan().moves().stream())
              .map(Move::volumeId)
              .collect(Collectors.toSet());
      readAt = now;
    }
    return lineages;
  }

  private static boolean isRecent(PlanRecord record, Instant now) {
    Instant ended = record.ended();
    return ended == null || ended.plus(RESPECTED_FOR).isAfter(now);
  }
}
