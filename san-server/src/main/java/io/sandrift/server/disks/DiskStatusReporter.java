package io.sandrift.server.disks;

import io.sandrift.server.disks.drive.SmartWarning;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.api.disks.DiskView.State;
import io.sandrift.volume.api.disks.Drive;
import io.sandrift.volume.balance.BalanceState;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.text.Words;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the status of this server's disks for users, with advice on what to do. Safe for all
 * threads; doesn't wait for added disks.
 */
final class DiskStatusReporter {
  private record Condition(State state, String advice) {}

  private final DiskSetup setup;
  private final Disks disks;
  private final MovableCopies copies;
  private final DiskRegistry registry;
  private final DiskWatcher watcher;
  private final DriveWatcher drives;
  private final DiskMover mover;

  private final DiskService.ClusterState cluster;

  final EnlargedDisks enlarged = new EnlargedDisks();

  /** Whether the cluster encrypts its disks, as of the last check of the drives. */
  volatile boolean encrypts;

  DiskStatusReporter(
      DiskSetup setup,
      MovableCopies copies,
      DiskRegistry registry,
      DiskWatcher watcher,
      DriveWatcher drives,
      DiskMover mover,
      DiskService.ClusterState cluster) {
    this.cluster = cluster;
    this.setup = setup;
    this.disks = copies.disks();
    this.copies = copies;
    this.registry = registry;
    this.watcher = watcher;
    this.drives = drives;
    this.mover = mover;
  }

  List<DiskShare> sharesOf(VolumeId id, PartitionMap map) {
    List<DiskShare> shares = new ArrayList<>();
    for (DiskList.Entry entry : registry.list().disks()) {
      List<Integer> partitions = copies.partitionsOn(entry.number(), id, map, copies::isPlaced);
      Optional<Disk> disk = disks.find(entry.number());
      if (!partitions.isEmpty()) {
        shares.add(
            new DiskShare(
                entry.name(),
                disk.isEmpty() ? entry.diskClass() : disks.classOf(entry.number()),
                disk.map(its -> its.store().allocatedBytes(id)).orElse(0L),
                partitions));
      }
    }
    return shares;
  }

  /** A message about the orphaned copies that a disk preserves, if it has any. */
  Optional<String> preserved(int disk) {
    List<VolumeName> names =
        mover.work(disk).preserved.stream()
            .flatMap(id -> copies.spec(id).stream())
            .map(LineageSpec::name)
            .toList();
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "it keeps copies of %s that 'sandrift volume recover' hasn't seen, and that may be newer than the data in use; to discard them, drain the disk, unmount it and remove it, or delete the volume"
                .formatted(Words.listed(names)));
  }

  DiskView status(DiskList.Entry entry) {
    int number = entry.number();
    Disk disk = disks.find(number).orElse(null);
    String path =
        number == Disk.FIRST
            ? setup.dataDirectory().toString()
            : watcher.mountOf(number).map(Path::toString).orElse(entry.path());
    int lineages = copies.lineagesOn(number).size();
    Condition condition = condition(entry, disk, path, lineages);
    Optional<String> problem =
        Optional.ofNullable(mover.work(number).problem)
            .or(() -> registry.takesCopies(number) ? Optional.empty() : preserved(number));
    Optional<Long> canGrowTo =
        enlarged.possibleBytes(number).filter(any -> condition.state == State.OK);
    String growth =
        canGrowTo
            .map(bytes -> DiskView.growthAdvice(setup.server().value(), entry.name(), bytes))
            .orElse("");
    String advice =
        Stream.of(condition.advice, problem.orElse(""), growth)
            .filter(words -> !words.isEmpty())
            .collect(Collectors.joining("; "));
    Fullness fullness = disk == null ? Fullness.NONE : disks.fullness(disk);
    DiskView.Plain consent = entry.allowsPlain() ? DiskView.Plain.ALLOWED : DiskView.Plain.UNWANTED;
    Optional<SmartWarning> warning = drives.warningOf(number);
    return new DiskView(
        setup.server().value(),
        entry.name(),
        path,
        OpenEnum.of(condition.state),
        advice,
        fullness.capacityBytes(),
        fullness.storedBytes(),
        fullness.trashBytes(),
        lineages,
        disk == null ? entry.diskClass() : disks.classOf(number),
        Math.round(10 * cluster.activity().apply(number).waitMillis()) / 10.0,
        cluster.balance().get().slow().stream()
            .filter(
                slow -> slow.part().server().equals(setup.server()) && slow.part().disk() == number)
            .map(BalanceState.SlowPart::inWords)
            .findAny()
            .orElse(null),
        drives.drivesOf(entry),
        warning.filter(SmartWarning::isFailing).map(SmartWarning::reason).orElse(null),
        warning.filter(its -> !its.isFailing()).map(SmartWarning::reason).orElse(null),
        drives.heatOf(number).orElse(null),
        drives
            .reportedAt(number)
            .map(time -> Math.max(0, Duration.between(time, Instant.now()).toSeconds()))
            .orElse(null),
        encrypts && drives.isUnencrypted(number) ? OpenEnum.of(consent) : null,
        canGrowTo.orElse(null),
        condition.state == State.OK && fullness.isAbove(Fullness.Level.FULL));
  }

  private Condition condition(
      DiskList.Entry entry, @Nullable Disk disk, String path, int lineages) {
    int number = entry.number();
    if (entry.use().isGivenUp()) {
      return new Condition(State.REMOVING, "");
    }
    if (watcher.isClosing(number) || (disk != null && disk.state() == Disk.State.GONE)) {
      return new Condition(
          State.MISSING, "its files are being closed; if that doesn't end, restart the server");
    }
    if (disk == null) {
      String unlock =
          Drive.areEncrypted(entry.drives()) ? " 'sandrift disk mount' unlocks and mounts it" : "";
      return new Condition(
          State.MISSING, watcher.refusal(number).orElse("is " + path + " mounted?" + unlock));
    }
    if (disk.state() == Disk.State.HUNG || (disk.isFirst() && disk.store().health().isHung())) {
      return new Condition(State.HUNG, "it doesn't answer; check it, and see dmesg");
    }
    if (disk.store().health().hasFailed()) {
      return new Condition(
          State.FAILED,
          disk.isFirst()
              ? "see dmesg; repair it, and restart the server"
              : "see dmesg; if it was pulled and put back, run 'sandrift disk mount'. Or else remove it, or run 'umount -l %s', repair it, and mount it"
                  .formatted(path));
    }
    if (entry.use() == DiskList.Use.DRAINING) {
      boolean isEmpty = lineages == 0 && (mover.isSwept(number) || disk.usage().allocated() == 0);
      return new Condition(isEmpty ? State.DRAINED : State.DRAINING, "");
    }
    return new Condition(entry.use() == DiskList.Use.ACTIVE ? State.OK : State.REMOVING, "");
  }
}
