package io.sandrift.server.balance;

import io.sandrift.load.sample.CalmReadings;
import io.sandrift.server.store.health.DiskMeter;
import io.sandrift.server.store.health.DiskMeter.Kind;
import io.sandrift.server.store.health.DiskMeter.Waits;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.balance.ServerReport.Speed;
import io.sandrift.volume.balance.ServerReport.Work;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A snapshot of one disk's I/O counters. The difference between two snapshots gives the disk's
 * activity or speed. A write that has only reached the page cache says nothing about the disk's
 * speed.
 *
 * @param store what hosts and copying have asked of it
 * @param probe what probes have asked of it
 * @param device see {@link io.sandrift.server.disks.DiskService#deviceAccesses}
 */
record DiskCounts(DiskMeter.Totals store, DiskMeter.Totals probe, List<Long> device) {

  // Places in the device's counters.
  private static final int READS = 0;
  private static final int READ_DATA = 1;
  private static final int WRITES = 2;
  private static final int WRITTEN_DATA = 3;

  /**
   * The activity since an earlier snapshot. Its wait is that of the slowest kind of request that
   * kept the disk mostly busy, or else that of all requests.
   */
  Activity activitySince(DiskCounts before, double heat) {
    if (CalmReadings.ARE_ON) {
      return new Activity(0, 0, 0, heat);
    }
    long nanos = Math.max(1, store.atNanos() - before.store.atNanos());
    Waits all = store.all().minus(before.store.all());
    Kind worst =
        Stream.of(Kind.values())
            .filter(kind -> 2 * waits(kind, before).busyNanos() > nanos)
            .max(Comparator.comparingDouble(kind -> waits(kind, before).meanMillis()))
            .orElse(null);
    long accesses =
        worst == null
            ? Math.max(reads(before), writes(before))
            : worst == Kind.READ ? reads(before) : writes(before);
    return new Activity(
        (double) all.busyNanos() / nanos,
        (worst == null ? all : waits(worst, before)).meanMillis(),
        accesses * 1e9 / nanos,
        heat);
  }

  /** What the disk did during a probe of that length. */
  Speed speedSince(DiskCounts before, double seconds, double ageSeconds) {
    Waits ownReads = probe.of(Kind.READ).minus(before.probe.of(Kind.READ));
    Waits ownSyncs = probe.of(Kind.SYNC).minus(before.probe.of(Kind.SYNC));
    long read = (store.readBytes() - before.store.readBytes()) / DiskMeter.ACCESS_BYTES;
    long written = (store.writtenBytes() - before.store.writtenBytes()) / DiskMeter.ACCESS_BYTES;
    boolean isCounted = hasDevice(before);
    long readData = isCounted ? grown(READ_DATA, before) : read + ownReads.requests();
    long writtenData = isCounted ? grown(WRITTEN_DATA, before) : written + ownSyncs.requests();
    return Speed.of(
        new Work(
            seconds,
            ownSyncs.requests(),
            ownReads.waitedNanos() > ownSyncs.waitedNanos(),
            reads(before),
            writes(before),
            read + written,
            readData + writtenData),
        Math.max(Math.max(reads(before), writes(before)), Math.max(readData, writtenData)),
        ageSeconds);
  }

  private Waits waits(Kind kind, DiskCounts before) {
    return store.of(kind).minus(before.store.of(kind));
  }

  private long reads(DiskCounts before) {
    return hasDevice(before) ? grown(READS, before) : ended(Kind.READ) - before.ended(Kind.READ);
  }

  private long writes(DiskCounts before) {
    return hasDevice(before) ? grown(WRITES, before) : ended(Kind.SYNC) - before.ended(Kind.SYNC);
  }

  private long ended(Kind kind) {
    return store.of(kind).requests() + probe.of(kind).requests();
  }

  private boolean hasDevice(DiskCounts before) {
    return !device.isEmpty() && !before.device.isEmpty();
  }

  private long grown(int counter, DiskCounts before) {
    return Math.max(0, device.get(counter) - before.device.get(counter));
  }
}
