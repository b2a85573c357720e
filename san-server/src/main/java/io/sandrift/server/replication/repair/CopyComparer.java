package io.sandrift.server.replication.repair;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.replication.Replication;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.protocol.Answer;
import io.sandrift.server.replication.protocol.Difference;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Branch;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.stripe.StripeLayout;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of a scrub that compares replicas with each other. For each stripe unit that this server
 * stores, it asks the primary to compare all in-sync replicas: by their data if this server is the
 * primary, and otherwise by their checksums. Since every server does so, a stripe unit that only
 * one replica has is found too. Its methods are thread-safe.
 */
public final class CopyComparer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CopyComparer.class);

  /** How long to wait for a partition to have a primary that is linked to all members. */
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private static final Duration RETRY = Duration.ofMillis(200);

  /** Closed volumes stay open for a while, so after this many the next ones are opened slowly. */
  private static final int OPENED_AT_ONCE = 200;

  private static final Duration BETWEEN_OPENINGS = Duration.ofSeconds(1);

  private final ServerId self;
  private final Disks disks;
  private final HostedLineages volumes;
  private final Replication replication;
  private final VolumeCatalog catalog;
  private final Worker worker = new Worker("copy-comparer");
  private final AtomicLong asked = new AtomicLong();
  private final AtomicLong foundBytes = new AtomicLong();
  private final AtomicBoolean nextKeepsPrimary = new AtomicBoolean();

  /** The value of {@link #asked} when the last complete pass began. */
  private volatile long served;

  private volatile ComparisonReport report = ComparisonReport.NONE;

  public CopyComparer(
      ServerId self,
      Disks disks,
      HostedLineages volumes,
      Replication replication,
      VolumeCatalog catalog) {
    this.self = self;
    this.disks = disks;
    this.volumes = volumes;
    this.replication = replication;
    this.catalog = catalog;
  }

  /** Requests a comparison of all replicas, to start after the current pass. */
  public void begin() {
    asked.incrementAndGet();
    worker.execute(this::run);
  }

  /** Makes the next pass overwrite copies that differ with the primary's data. */
  public void keepPrimaryOnce() {
    nextKeepsPrimary.set(true);
  }

  public boolean isRunning() {
    return served != asked.get();
  }

  /** The report of the last pass, or of the running pass once that has found a difference. */
  public ComparisonReport report() {
    return report;
  }

  /** How much was found to differ since the start. */
  public long foundBytes() {
    return foundBytes.get();
  }

  @Override
  public void close() {
    worker.close();
  }

  private void run() {
    long wanted = asked.get();
    try {
      if (served != wanted) {
        new Pass().run();
      }
    } finally {
      served = wanted;
    }
  }

  private final class Pass {
    private final ViewNames names = new ViewNames(catalog);
    private final boolean keepsPrimary = nextKeepsPrimary.getAndSet(false);
    private ComparisonReport found = ComparisonReport.NONE;
    private int opened;

    /** False after a wait has timed out. Waits are then short until a comparison succeeds. */
    private boolean usesFullTimeout = true;

    void run() {
      for (VolumeId id : disks.volumes()) {
        int[] shared = disks.allocatedBytes(id) == 0 ? new int[0] : sharedPartitions(id);
        for (int partition : shared) {
          if (!worker.isClosed()
              && !compare(id, partition)
              && volumes.mapOf(id).filter(map -> isShared(map, partition)).isPresent()) {
            found = found.withSkipped();
          }
        }
      }
      report = found;
    }

    private int[] sharedPartitions(VolumeId id) {
      return volumes.mapOf(id).stream()
          .flatMapToInt(
              map -> IntStream.range(0, map.size()).filter(partition -> isShared(map, partition)))
          .toArray();
    }

    private boolean isShared(PartitionMap map, int partition) {
      List<ServerId> inSync = map.entry(partition).inSync();
      return inSync.size() > 1 && inSync.contains(self);
    }

    /** Returns whether all of the partition was compared. */
    private boolean compare(VolumeId id, int partition) {
      HostedLineage volume = open(id);
      long nanos = volume == null ? 0 : nanosPerUnit(volume, partition);
      return volume != null
          && volume
              .extents()
              .unitsOf(volume.layout(), partition)
              .allMatch(unit -> compareThrottled(volume, unit, nanos));
    }

    /** How long the reading of a mean unit takes at the scrub's pace; 0 if another server leads. */
    private long nanosPerUnit(HostedLineage volume, int partition) {
      VolumeId id = volume.spec().id();
      double bytes =
          (double) volume.layout().unitBytes()
              * disks.allocatedBytes(id)
              / Math.max(1, disks.extentBytes(id));
      long rate =
          disks.working().stream()
              .mapToLong(disk -> disk.store().scrubber().rate())
              .max()
              .orElse(1);
      return volume.map().entry(partition).primary().equals(self)
          ? (long) (bytes * 1e9 / rate / Math.max(1, disks.working().size()))
          : 0;
    }

    private boolean compareThrottled(HostedLineage volume, long unit, long nanos) {
      long end = System.nanoTime() + Math.min(nanos, TIMEOUT.toNanos());
      boolean isCompared = compare(volume, unit);
      LockSupport.parkNanos(end - System.nanoTime());
      return isCompared;
    }

    private boolean compare(HostedLineage volume, long unit) {
      VolumeId id = volume.spec().id();
      List<Difference> differences = differences(id, unit);
      if (differences == null || differences.isEmpty()) {
        return differences != null;
      }
      List<Difference> left = Objects.requireNonNullElse(differences(id, unit), differences);
      Lineage lineage = volume.gates().snapshotGate().lineage();
      List<String> volumeNames =
          names.of(lineage, lineage.branches().stream().map(Branch::number).toList());
      StripeLayout layout = volume.layout();
      for (Difference difference : differences) {
        long offset = unit * layout.unitBytes() + layout.offsetInUnit(difference.range().offset());
        note(
            new ComparisonReport.Differing(
                difference.server(),
                volumeNames,
                offset,
                difference.range().length(),
                !left.contains(difference)));
      }
      return true;
    }

    private void note(ComparisonReport.Differing range) {
      List<ComparisonReport.Differing> before = found.ranges();
      found = found.with(range);
      report = found;
      foundBytes.addAndGet(range.length());
      if (found.ranges().size() > before.size()) {
        LOG.error(
            "The copy of {} at {} differed from byte {} on, and {}",
            Words.listed(range.names()),
            range.server(),
            range.offset(),
            range.isRepaired() ? "was repaired" : "still differs");
      }
    }

    /**
     * Returns a unit's differences; null if it can't be compared. It then pauses for as long as the
     * comparison took.
     */
    private @Nullable List<Difference> differences(VolumeId id, long unit) {
      long end = System.nanoTime() + (usesFullTimeout ? TIMEOUT : RETRY).toNanos();
      while (!worker.isClosed()) {
        long began = System.nanoTime();
        Answer answer =
            replication
                .compare(id, unit, keepsPrimary)
                .completeOnTimeout(Answer.Plain.LOST, TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        if (answer instanceof Answer.Compared compared) {
          usesFullTimeout = true;
          LockSupport.parkNanos(Math.min(RETRY.toNanos(), System.nanoTime() - began));
          return compared.differences();
        }
        if (System.nanoTime() - end >= 0 || open(id) == null) {
          break;
        }
        LockSupport.parkNanos(RETRY.toNanos());
      }
      usesFullTimeout = false;
      return null;
    }

    private @Nullable HostedLineage open(VolumeId id) {
      if (volumes.hosted(id).isEmpty() && ++opened > OPENED_AT_ONCE) {
        LockSupport.parkNanos(BETWEEN_OPENINGS.toNanos());
      }
      return volumes.open(id).exceptionally(FaultHandler::endOfChain).join();
    }
  }
}
