package io.sandrift.server.replication.repair;

import io.sandrift.load.task.Worker;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.scrub.ScrubProgress;
import io.sandrift.server.store.scrub.Scrubber;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Starts a scrubber and a {@link BlockRepairer} for each disk of this server, and adds up their
 * progress and reports. Thread-safe.
 */
public final class DiskScrubs implements AutoCloseable {
  private final Disks disks;
  private final Function<ExtentStore, BlockRepairer> newRepairer;
  private final Map<Disk, BlockRepairer> repairers = new ConcurrentHashMap<>();
  private final Worker thread = new Worker("scrub-start");

  public DiskScrubs(Disks disks, Function<ExtentStore, BlockRepairer> newRepairer) {
    this.disks = disks;
    this.newRepairer = newRepairer;
  }

  /**
   * Scrubs and repairs each disk from now on, including those that come later.
   *
   * @param onPass told of each pass that begins; must not block
   */
  public void start(Duration interval, long bytesPerSecond, Runnable onPass) {
    Consumer<Disk> starting =
        disk -> {
          BlockRepairer repairer = newRepairer.apply(disk.store());
          repairers.put(disk, repairer);
          disk.store().scrubber().start(interval, bytesPerSecond);
          disk.store().checksumSyncer().start();
          repairer.start();
          disk.store().scrubber().watch(onPass);
        };
    starting.accept(disks.first());
    Runnable following = () -> thread.execute(() -> follow(starting));
    disks.onChange(following);
    if (disks.hasAdded()) {
      following.run();
    }
  }

  private void follow(Consumer<Disk> starting) {
    for (Disk disk : List.copyOf(repairers.keySet())) {
      if (!disks.all().contains(disk)) {
        Objects.requireNonNull(repairers.remove(disk)).close();
      }
    }
    disks.working().stream().filter(disk -> !repairers.containsKey(disk)).forEach(starting);
  }

  /** See {@link Scrubber#begin}. */
  public void begin(long bytesPerSecond) {
    scrubbers().forEach(scrubber -> scrubber.begin(bytesPerSecond));
  }

  /** A pass has ended when it has on every working disk. */
  public ScrubProgress progress() {
    List<ScrubProgress> all = scrubbers().stream().map(Scrubber::progress).toList();
    boolean isRunning = all.stream().anyMatch(ScrubProgress::isRunning);
    List<Instant> ends = all.stream().map(ScrubProgress::ended).filter(Objects::nonNull).toList();
    return new ScrubProgress(
        isRunning,
        all.stream()
            .mapToLong(its -> isRunning && !its.isRunning() ? its.totalBytes() : its.doneBytes())
            .sum(),
        all.stream().mapToLong(ScrubProgress::totalBytes).sum(),
        all.stream().mapToLong(ScrubProgress::bytesPerSecond).sum(),
        ends.size() < all.size() ? null : Collections.min(ends));
  }

  public long readBytes() {
    return disks.all().stream().mapToLong(disk -> disk.store().scrubber().readBytes()).sum();
  }

  public DamageReport report() {
    List<DamageReport> all = repairers.values().stream().map(BlockRepairer::report).toList();
    return new DamageReport(
        all.stream().mapToLong(DamageReport::foundBlocks).sum(),
        all.stream().mapToLong(DamageReport::damagedBlocks).sum(),
        all.stream().anyMatch(DamageReport::isRepairing),
        all.stream().flatMap(its -> its.losses().stream()).toList());
  }

  private List<Scrubber> scrubbers() {
    return disks.working().stream().map(disk -> disk.store().scrubber()).toList();
  }

  @Override
  public void close() {
    thread.close();
    repairers.values().forEach(BlockRepairer::close);
  }
}
