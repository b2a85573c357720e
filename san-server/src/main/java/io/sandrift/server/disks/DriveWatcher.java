package io.sandrift.server.disks;

import io.sandrift.server.disks.drive.Drives;
import io.sandrift.server.disks.drive.SmartReport;
import io.sandrift.server.disks.drive.SmartWarning;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.volume.api.disks.Drive;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.space.Fullness;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the SMART reports of the physical drives beneath this server's disks, and drains a disk
 * whose drive is failing. One thread calls {@link #poll}; any thread may call the other methods.
 */
final class DriveWatcher {
  private static final Logger LOG = LoggerFactory.getLogger(DriveWatcher.class);

  private final Drives machine;
  private final Disks disks;
  private final DiskRegistry registry;
  private final IntFunction<List<Path>> devices;
  private final Set<Disk> identified = new HashSet<>();
  private final Set<Integer> plain = ConcurrentHashMap.newKeySet();
  private final Map<Integer, List<Drive>> drives = new ConcurrentHashMap<>();

  /** By the drives' identities. */
  private final Map<String, SmartReport> reports = new ConcurrentHashMap<>();

  private final Map<String, Long> firstErrors = new ConcurrentHashMap<>();
  private final Map<String, Long> firstReplaced = new ConcurrentHashMap<>();

  /**
   * @param devices a disk's block devices in sysfs
   */
  DriveWatcher(
      Drives machine, Disks disks, DiskRegistry registry, IntFunction<List<Path>> devices) {
    this.machine = machine;
    this.disks = disks;
    this.registry = registry;
    this.devices = devices;
  }

  /** Those of a dead disk are as they were last seen. */
  List<Drive> drivesOf(DiskList.Entry entry) {
    return drives.getOrDefault(entry.number(), entry.drives());
  }

  /** Whether a disk was seen without dm-crypt beneath it. */
  boolean isUnencrypted(int disk) {
    return plain.contains(disk);
  }

  /** The worst of a disk's warnings. */
  Optional<SmartWarning> warningOf(int disk) {
    return drives.getOrDefault(disk, List.of()).stream()
        .flatMap(
            drive ->
                reportOf(drive)
                    .flatMap(
                        its ->
                            its.warning(
                                firstErrors.getOrDefault(drive.identity(), Long.MAX_VALUE),
                                firstReplaced.getOrDefault(drive.identity(), Long.MAX_VALUE)))
                    .map(
                        its ->
                            hasOneDrive(disk)
                                ? its
                                : new SmartWarning(
                                    its.isFailing(),
                                    drive.device() + " reports that " + its.reason()))
                    .stream())
        .max(Comparator.comparing(SmartWarning::isFailing))
        .or(() -> recovery(disk));
  }

  /**
   * The warning for a disk whose drive no longer reports its failure. Without it, the disk would
   * stay drained with no explanation.
   */
  private Optional<SmartWarning> recovery(int disk) {
    return registry
        .list()
        .find(
            entry ->
                entry.number() == disk
                    && entry.wasFailing()
                    && entry.use() == DiskList.Use.DRAINING)
        .filter(entry -> reportedAt(disk).isPresent())
        .map(
            entry ->
                new SmartWarning(
                    false,
                    "it was drained for a failure that it no longer reports ('sandrift disk undrain' uses it again)"));
  }

  Optional<String> heatOf(int disk) {
    return drives.getOrDefault(disk, List.of()).stream()
        .flatMap(drive -> reportOf(drive).flatMap(SmartReport::heat).stream())
        .findFirst();
  }

  /** The time of a disk's oldest report; empty unless each of its drives has one. */
  Optional<Instant> reportedAt(int disk) {
    List<Drive> all = drives.getOrDefault(disk, List.of());
    List<Instant> times =
        all.stream()
            .flatMap(drive -> reportOf(drive).stream())
            .filter(SmartReport::hasVerdict)
            .map(SmartReport::time)
            .toList();
    return times.size() < all.size()
        ? Optional.empty()
        : times.stream().min(Comparator.naturalOrder());
  }

  private Optional<SmartReport> reportOf(Drive drive) {
    return Optional.ofNullable(reports.get(drive.identity()));
  }

  void poll(boolean mayDrain) {
    identified.retainAll(disks.working());
    for (Disk disk : disks.working()) {
      try {
        // The drives of a RAID, and the paths to a drive, change while it stays mounted.
        if (!identified.contains(disk)
            || drives.getOrDefault(disk.number(), List.of()).size() > 1) {
          identify(disk);
        }
      } catch (IOException e) {
        LOG.debug("A disk's drive is identified later: {}", e.toString());
      }
      readReports(disk.number());
    }
    try {
      record();
      if (mayDrain) {
        drainFailing();
      }
    } catch (CatalogException e) {
      LOG.debug("Drives are recorded, and failing ones drained, later: {}", e.getMessage());
    }
  }

  private void identify(Disk disk) throws IOException {
    List<Drive> found = new ArrayList<>();
    for (Path device : devices.apply(disk.number())) {
      found.addAll(machine.beneath(device));
    }
    if (Drive.areEncrypted(found)) {
      plain.remove(disk.number());
    } else {
      plain.add(disk.number());
    }
    if (!found.isEmpty()) {
      drives.put(disk.number(), found);
      identified.add(disk);
    }
  }

  /** Of the paths to one drive, the one that has answered last counts. */
  private void readReports(int disk) {
    registry
        .list()
        .find(entry -> entry.number() == disk)
        .ifPresent(
            entry -> {
              entry.firstErrors().forEach(firstErrors::putIfAbsent);
              entry.firstReplaced().forEach(firstReplaced::putIfAbsent);
            });
    drives.getOrDefault(disk, List.of()).stream()
        .collect(Collectors.groupingBy(Drive::identity))
        .forEach(
            (drive, paths) ->
                paths.stream()
                    .flatMap(path -> machine.reportOf(path).stream())
                    .max(Comparator.comparing(SmartReport::time))
                    .ifPresentOrElse(
                        report -> {
                          report
                              .errors()
                              .ifPresent(errors -> firstErrors.putIfAbsent(drive, errors));
                          report
                              .replaced()
                              .ifPresent(sectors -> firstReplaced.putIfAbsent(drive, sectors));
                          reports.put(drive, report);
                        },
                        () -> reports.remove(drive)));
  }

  /** Keeps what a restart must not forget of the added disks. */
  private void record() {
    drives.forEach(
        (disk, found) -> {
          UnaryOperator<DiskList> change =
              list ->
                  list.withDrives(
                      disk, found, bySerial(firstErrors, found), bySerial(firstReplaced, found));
          if (disk != Disk.FIRST && !change.apply(registry.list()).equals(registry.list())) {
            registry.change(change);
          }
        });
  }

  /** A device's name may be another drive's after a restart. */
  private static Map<String, Long> bySerial(Map<String, Long> counts, List<Drive> drives) {
    Map<String, Long> kept = new HashMap<>(counts);
    kept.keySet().retainAll(drives.stream().map(Drive::serial).toList());
    return kept;
  }

  private boolean hasOneDrive(int disk) {
    return Drive.areOne(drives.getOrDefault(disk, List.of()));
  }

  /**
   * Drains all failing disks together or none, so that one doesn't receive another's replicas. A
   * RAID is skipped, since it repairs itself.
   */
  private void drainFailing() {
    Set<Integer> failing =
        disks.takingCopies().stream()
            .map(Disk::number)
            .filter(this::hasOneDrive)
            .filter(disk -> warningOf(disk).filter(SmartWarning::isFailing).isPresent())
            .collect(Collectors.toSet());
    if (!registry.list().withFailing(failing).equals(registry.list())
        && canSpare(failing)
        && areTargetsSafe(failing)) {
      registry.change(list -> list.withFailing(failing));
      LOG.warn("Draining what is failing: {}", failing.stream().map(drives::get).toList());
    }
  }

  /** No copy may go to a failing disk that was undrained, or lose its encryption. */
  private boolean areTargetsSafe(Set<Integer> failing) {
    boolean needsEncryption = failing.stream().anyMatch(this::isEncrypted);
    return registry.list().withFailing(failing).disks().stream()
        .filter(entry -> entry.use() == DiskList.Use.ACTIVE)
        .map(DiskList.Entry::number)
        .noneMatch(disk -> failing.contains(disk) || (needsEncryption && !isEncrypted(disk)));
  }

  private boolean isEncrypted(int disk) {
    return drives.getOrDefault(disk, List.of()).stream().anyMatch(Drive::encrypted);
  }

  /** Whether the other disks can take all that is on these, and on those being drained. */
  boolean canSpare(Set<Integer> leaving) {
    Fullness rest = Fullness.NONE;
    for (Disk disk : disks.working()) {
      Fullness its = disks.fullness(disk);
      boolean stays = registry.takesCopies(disk.number()) && !leaving.contains(disk.number());
      rest = rest.and(new Fullness(stays ? its.capacityBytes() : 0, its.storedBytes()));
    }
    return rest.bytesBelow(Fullness.Level.FILLING) > 0;
  }
}
