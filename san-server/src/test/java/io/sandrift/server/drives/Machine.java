package io.sandrift.server.drives;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.CatalogException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/**
 * A simulated machine with one or two drives, and its administrator: a thread that starts the
 * server after each crash, and restarts it when a disk has failed. Safe for all threads.
 */
final class Machine {
  private static final Duration LOOK = Duration.ofMillis(100);

  final ServerId id;
  final List<Drive> drives = new ArrayList<>();
  final MemoryLocations locations;

  /** If not, its server can't rule out a remount, and takes a kill for a power cut. */
  final boolean showsMountId;

  private final SimulatedSite site;
  private final Random random;
  private final Thread administrator;
  private int runs;
  private volatile ServerProcess process;
  private volatile boolean isOff;
  private volatile boolean isAway;

  Machine(ServerId id, SimulatedSite site, int driveCount, Random random) {
    this.id = id;
    this.site = site;
    this.random = random;
    this.locations = new MemoryLocations(driveCount);
    this.administrator = new Thread(this::administer, id + "-administrator");
    this.showsMountId = random.nextBoolean();
    for (int i = 0; i < driveCount; i++) {
      drives.add(
          new Drive(
              id + ":" + i, site, random, showsMountId, (fault, at) -> site.met(this, fault, at)));
    }
  }

  void switchOn() {
    administrator.start();
  }

  void switchOff() throws InterruptedException {
    isOff = true;
    end(Fault.KILL);
    administrator.join(Duration.ofMinutes(2).toMillis());
  }

  /** Keeps the server down until the next fault-free phase, once it has ended. */
  void stayAway() {
    isAway = true;
  }

  /** Lets a server that stays away start again. */
  void comeBack() {
    isAway = false;
  }

  /** The server, if it has started and not ended. */
  Optional<ServerProcess> running() {
    return Optional.ofNullable(process).filter(ServerProcess::isUp);
  }

  /** Whether the server can never start again. */
  boolean isDead() {
    return drives.get(0).isDead();
  }

  void reclaimMemory() {
    for (int i = 0; i < drives.size(); i++) {
      int number = i;
      drives
          .get(i)
          .reclaimMemory(
              running()
                  .flatMap(server -> server.disks().find(number))
                  .map(disk -> !disk.store().isHealthy())
                  .orElse(false));
    }
  }

  int destroyedBlocks() {
    return drives.stream().mapToInt(Drive::destroyedBlocks).sum();
  }

  private Path directory(int run, int drive) {
    return site.directory.resolve(id + "-" + run + "-" + drive);
  }

  /** Ends the process at this moment. */
  void end(Fault how) {
    synchronized (site) {
      ServerProcess ended = process;
      if (ended == null || !ended.silence()) {
        return;
      }
      try {
        for (int i = 0; i < drives.size(); i++) {
          drives.get(i).endRun(how, ended.mount(i), ended.files(i), directory(runs + 1, i));
        }
      } catch (IOException e) {
        site.fail(new UncheckedIOException(e));
      }
    }
  }

  private void administer() {
    try {
      while (!isOff && !isDead()) {
        if (isAway && site.isInjectingFaults()) {
          pause(LOOK);
          continue;
        }
        isAway = false;
        runOnce();
        if (site.isInjectingFaults() && random.nextInt(12) == 0) {
          pause(Duration.ofMillis(random.nextInt(2500)));
        }
      }
    } catch (Exception | AssertionError e) {
      site.fail(e);
    }
  }

  private void runOnce() throws Exception {
    ServerProcess next;
    synchronized (site) {
      List<Path> directories = new ArrayList<>();
      runs++;
      site.noteStart(this);
      for (int i = 0; i < drives.size(); i++) {
        directories.add(Files.createDirectories(directory(runs, i)));
      }
      next = new ServerProcess(this, site, directories);
      process = next;
    }
    try (next) {
      if (start(next)) {
        watch(next);
      }
      // An orderly stop, unless the process has ended.
      next.stop();
      boolean isOrderly = next.isStarted() && !next.hasEnded();
      end(random.nextBoolean() || !site.isInjectingFaults() ? Fault.KILL : Fault.POWER_CUT);
      if (isOrderly && random.nextBoolean()) {
        drives.forEach(Drive::forgetWriteErrors);
      }
    }
  }

  private boolean start(ServerProcess next) throws Exception {
    int errorsBefore = passingErrors();
    try {
      next.start();
      site.story.tell("%s has started", id);
      return true;
    } catch (Exception e) {
      if (!next.hasEnded() && passingErrors() == errorsBefore && !(e instanceof CatalogException)) {
        throw new AssertionError("the drives of " + id + " work, but it doesn't start: " + e, e);
      }
      site.story.tell("%s doesn't start: %s", id, e);
      pause(next.hasEnded() ? Duration.ZERO : LOOK);
      return false;
    }
  }

  private int passingErrors() {
    return drives.stream().mapToInt(Drive::passingErrors).sum();
  }

  private void watch(ServerProcess running) {
    while (!running.hasEnded() && !isOff) {
      running.judgeDisks();
      if (running.needsRestart() && random.nextInt(site.isInjectingFaults() ? 10 : 1) == 0) {
        site.story.tell("%s is restarted, since a disk has failed", id);
        return;
      }
      pause(LOOK);
    }
  }

  static void pause(Duration time) {
    LockSupport.parkNanos(time.toNanos());
  }
}
