package io.sandrift.server.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.store.CompressionEstimate;
import io.sandrift.server.store.rewrite.StoreCompression;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Starts the compression of cold data on each disk of this server, and reports on it: what it has
 * saved, what it would save, and where the loss of those savings would fill a disk. Safe for all
 * threads.
 */
public record DiskCompression(
    ServerId self,
    DiskService service,
    Disks disks,
    Function<VolumeId, StoreCompression.Policy> policies) {
  /** A disk is at risk if hosts would fill it by overwriting less of its compressed data. */
  private static final int RISKY_PERCENT = 50;

  /** Also on the disks that come later. */
  public void start(Duration coldAfter) {
    Runnable startAll =
        () ->
            disks.working().forEach(disk -> disk.store().compression().start(coldAfter, policies));
    disks.onChange(startAll);
    startAll.run();
  }

  public long savedBytes() {
    return disks.all().stream().mapToLong(DiskCompression::savedBytes).sum();
  }

  private static long savedBytes(Disk disk) {
    return disk.store().compression().savings().savedBytes();
  }

  /** What a lineage takes on the disks that {@link #estimate} reads. */
  public long usedBytes(VolumeId lineage) {
    return disks.working().stream().mapToLong(disk -> disk.store().allocatedBytes(lineage)).sum();
  }

  /** Reads all disks at once. Doesn't block. */
  public CompletableFuture<CompressionEstimate> estimate(VolumeId lineage) {
    CompletableFuture<CompressionEstimate> all =
        CompletableFuture.completedFuture(CompressionEstimate.NONE);
    for (Disk disk : disks.working()) {
      all = all.thenCombine(disk.store().estimateCompression(lineage), CompressionEstimate::plus);
    }
    return all;
  }

  /**
   * Names each disk that would count as filling up if a lineage were decompressed, besides those
   * that are being decompressed.
   */
  public List<String> shortages(VolumeId lineage) {
    List<String> shortages = new ArrayList<>();
    forEachWorking(
        (name, disk) -> {
          StoreCompression store = disk.store().compression();
          long needed = store.savings(lineage).savedBytes();
          long pending =
              disk.store().volumes().stream()
                  .filter(
                      id ->
                          !id.equals(lineage)
                              && policies.apply(id) == StoreCompression.Policy.DECOMPRESS)
                  .mapToLong(id -> store.savings(id).savedBytes())
                  .sum();
          long lacking = needed + pending - StoreCompression.spareBytes(disk.usage());
          if (needed > 0 && lacking > 0) {
            shortages.add(name + " lacks " + new ByteSize(lacking));
          }
        });
    return shortages;
  }

  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    forEachWorking(
        (name, disk) ->
            risk("disk " + name, disks.fullness(disk).freeBytes(), savedBytes(disk), RISKY_PERCENT)
                .ifPresent(words -> findings.add(new Finding(AlertType.SAVINGS_AT_RISK, words))));
    return Finding.joined(findings);
  }

  /**
   * Says how soon the loss of savings would fill some space.
   *
   * @param maxPercent it says nothing unless overwriting less of the compressed data would do that
   */
  public static Optional<String> risk(
      String where, long freeBytes, long savedBytes, int maxPercent) {
    double percent = 100.0 * freeBytes / Math.max(1, savedBytes);
    return savedBytes > 0 && percent < maxPercent
        ? Optional.of(
            "%s saves %s by compression, and has %s free: it is full once hosts have changed %.0f %% of its compressed stripe units; add a disk, or free space"
                .formatted(
                    where, new ByteSize(savedBytes), new ByteSize(freeBytes), Math.ceil(percent)))
        : Optional.empty();
  }

  private void forEachWorking(BiConsumer<String, Disk> action) {
    for (DiskList.Entry entry : service.entries()) {
      disks
          .find(entry.number())
          .filter(Disk::isWorking)
          .ifPresent(disk -> action.accept(self + ":" + entry.name(), disk));
    }
  }
}
