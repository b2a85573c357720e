package io.sandrift.server.drives;

import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.sandrift.server.block.StripedDevice;
import io.sandrift.server.drives.ExpectedData.Excuse;
import io.sandrift.server.net.DiskLoop;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.store.CopiedStore;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.LineageStore;
import io.sandrift.server.store.TestLineage;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.stripe.StripeLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * A randomized fault test of one disk that has the only replica of a volume, without a network.
 * Nothing here waits for a lease, so a fault costs a fifth of one in a {@link ClusterScenario}, and
 * no other copy hides a loss.
 */
final class DiskScenario implements Scenario {
  private static final int ROUNDS = 12;
  private static final int STEPS = 40;
  private static final VolumeId ID = new VolumeId(new UUID(1, 1));

  private final ScenarioLog story;
  private final Path directory;
  private final Random random;
  private final Random ofFaults;
  private final Drive drive;
  private final boolean isIsolated;
  private final Host host;
  private final BusyCompressor compressor;
  private final TestLineage views = new TestLineage();
  private final Map<Long, ExpectedData> snapshots = new TreeMap<>();
  private long branch;

  // Guarded by this, which is also the drive's lock.
  private int runs;
  private Run run;
  private boolean hasRottenData;
  private int runOfDroppedWrite = Integer.MAX_VALUE;

  /** From a start after a crash or a failed sync until all blocks have been read. */
  private volatile boolean mayHaveUnverifiedBlocks;

  /** One run of the process. */
  private final class Run {
    final CopiedStore files = new CopiedStore(directory.resolve(String.valueOf(runs)));
    final FileLayer mount = drive.mount();
    ExtentStore store;
    Disk disk;
    LineageStore volume;
    volatile boolean hasEnded;
  }

  DiskScenario(ScenarioLog story, Path directory, Random random, BusyCompressor compressor) {
    this.compressor = compressor;
    this.story = story;
    this.directory = directory;
    this.random = random;
    this.ofFaults = new Random(random.nextLong());
    this.drive = new Drive("disk", this, ofFaults, random.nextBoolean(), this::met);
    this.isIsolated = random.nextBoolean();
    this.host = new Host(story, this::excuse);
  }

  @Override
  public void run() throws IOException {
    DiskLoop.Group loop =
        new DiskLoop.Group(1, new DefaultThreadFactory("session", true), NioIoHandler.newFactory());
    try {
      play(loop);
    } finally {
      loop.shutdownGracefully(0, 5, TimeUnit.SECONDS);
    }
  }

  private void play(Executor loop) throws IOException {
    int rot = random.nextInt();
    int firstWithDamage = ROUNDS / 2 + random.nextInt(ROUNDS / 2);
    for (int round = 0; recoverAndCheck() && round < ROUNDS; round++) {
      List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
      faults.removeAll(List.of(Fault.BLACKOUT, Fault.HANGS, Fault.FAILS_FOR_GOOD));
      if (round < firstWithDamage) {
        faults.removeIf(Fault::destroys);
      }
      story.tell("ROUND %d", round);
      host.sender = random.nextInt(3) == 0 ? Runnable::run : loop; // a backup, or a session
      FaultMix mix = new FaultMix(random, faults, rot, true);
      if (random.nextInt(3) == 0) {
        workBesideFailingSectors(mix);
      } else {
        storm(mix);
      }
    }
  }

  private void storm(FaultMix mix) throws IOException {
    List<Runnable> steps =
        FaultMix.some(random, List.of(this::changeSnapshots, this::loseWritesUnnoticed));
    steps.addAll(List.of(() -> CopiedStore.checkpoint(run.store), this::reclaimMemory));
    int faultsChecked = story.faultCount();
    for (int step = 0; step < STEPS && start(random.nextInt(4) == 0); step++) {
      if (random.nextInt(5) == 0) {
        Fault fault = mix.fault();
        if (fault.endsTheProcess() && random.nextInt(4) == 0) {
          met(fault, "no access");
        } else {
          drive.arm(mix.series(true));
        }
      } else if (faultsChecked < story.faultCount() && random.nextBoolean()) {
        faultsChecked = story.faultCount(); // before later writes hide what the fault has done
        reclaimMemory();
        host.unreadableBlocks();
        drive.recover();
      } else if (random.nextInt(4) == 0) {
        FaultMix.pick(random, steps).run();
      } else {
        mix.drive(host);
      }
    }
  }

  /**
   * Hosts and merges continue while some sectors of cold data can't be read. The round is short, so
   * that no later write hides what they have lost.
   */
  private void workBesideFailingSectors(FaultMix mix) {
    host.flush();
    compressor.awaitColdData(run.store);
    story.tell(Fault.SECTORS_FAIL, "the extents");
    drive.failSectors(name -> name.startsWith("extents"));
    for (int step = random.nextInt(6); step >= 0; step--) {
      if (random.nextInt(4) == 0) {
        changeSnapshots();
      } else {
        mix.drive(host);
      }
    }
  }

  /** Checks everything on a drive without passing faults. Returns false if the volume is lost. */
  private boolean recoverAndCheck() throws IOException {
    story.tell("CALM");
    drive.arm(() -> null);
    drive.recover();
    if (!start(true)) {
      return false;
    }
    reclaimMemory();
    int blocks = host.unreadableBlocks();
    for (Map.Entry<Long, ExpectedData> snapshot : snapshots.entrySet()) {
      String name = "snapshot " + snapshot.getKey();
      blocks =
          Math.max(
              blocks, host.unreadableBlocks(name, device(snapshot.getKey()), snapshot.getValue()));
    }
    mayHaveUnverifiedBlocks &= blocks > 0;
    // A sync that was in flight may have failed since the start.
    if (blocks > drive.destroyedBlocks() * compressor.blocksPerBlock() && run.store.isHealthy()) {
      throw new AssertionError(
          blocks + " blocks can't be read, but the drive has destroyed " + drive.destroyedBlocks());
    }
    return true;
  }

  /**
   * Makes sure that the process is running. Returns false if the store says that it lacks
   * acknowledged writes.
   *
   * @param endsFailedRun whether a store is restarted after a failed sync. That is done only once,
   *     since the compressor of each new run may meet the same bad sector.
   */
  private boolean start(boolean endsFailedRun) throws IOException {
    boolean mayEndFailedRun = endsFailedRun;
    while (run == null
        || run.volume == null
        || run.hasEnded
        || (mayEndFailedRun && !run.store.isHealthy())) {
      mayEndFailedRun = false;
      close();
      synchronized (this) {
        Files.createDirectories(directory.resolve(String.valueOf(++runs)));
        run = new Run();
        mayHaveUnverifiedBlocks = runs > 1; // already while the start replays the log
      }
      int errorsBefore = drive.passingErrors();
      try {
        open(run);
      } catch (IOException | StoreException e) {
        story.tell("no start: %s", e);
        if (!run.hasEnded && drive.passingErrors() == errorsBefore) {
          throw new AssertionError("the drive works, but its store doesn't open: " + e, e);
        }
        drive.recover();
      }
    }
    if (run.store.log().isDamaged() && drive.destroyedBlocks() < Short.MAX_VALUE) {
      throw new AssertionError("the drive has spared the log, but that counts as damaged");
    }
    return !run.store.log().isDamaged();
  }

  private void open(Run next) throws IOException, StoreException {
    next.disk = Disk.open(Disk.FIRST, next.files.opener(next.mount, isIsolated));
    next.store = next.disk.store();
    if (next.store.run().hasUnreportedLoss()) {
      host.expected.lossReported();
      next.store.run().noteLossReported();
    }
    next.volume = next.store.replica(ID, Host.UNIT);
    compressor.start(next.store);
    story.tell("run %d has started", runs);
    host.use(device(branch), () -> next.hasEnded);
    // The log opens in the background, and may never do so on this drive.
    for (int i = 0; i < 50 && !next.hasEnded && !next.volume.prepareLog(); i++) {
      Machine.pause(Duration.ofMillis(2));
    }
  }

  private StripedDevice device(long view) {
    LineageStore volume = run.volume;
    return new StripedDevice(
        new StripeLayout(Host.UNIT, 1),
        Host.SIZE,
        request -> {
          request.setView(views.view(view));
          volume.submit(request);
        });
  }

  private synchronized void met(Fault fault, String where) {
    story.tell(fault, where);
    hasRottenData |= fault == Fault.ROT && where.contains("extents");
    if (fault.leavesOtherData()) {
      // A block that a crash has left unverified is accepted, as after a later crash.
      runOfDroppedWrite = Math.min(runOfDroppedWrite, mayHaveUnverifiedBlocks ? 0 : runs);
    }
    if (fault.endsTheProcess()) {
      end(fault);
    } else if (fault.destroys() && where.endsWith("write-log") && ofFaults.nextBoolean()) {
      met(Fault.POWER_CUT, where); // only a start reads the log
    }
  }

  private synchronized void end(Fault how) {
    if (!run.hasEnded) {
      run.hasEnded = true;
      try {
        drive.endRun(how, run.mount, run.files, directory.resolve(String.valueOf(runs + 1)));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** See {@link SimulatedSite#excuse}. */
  private synchronized Excuse excuse() {
    if (runOfDroppedWrite < runs) {
      return Excuse.ANY_DATA;
    }
    return hasRottenData ? Excuse.GARBAGE : Excuse.NONE;
  }

  /**
   * The drive refuses the writeback of durable writes, the process is killed before its next sync,
   * and Linux forgets the errors. Only the write log still has those writes.
   */
  private void loseWritesUnnoticed() {
    drive.arm(() -> null);
    drive.recover();
    if (drive.destroyedBlocks() > 0 || !host.flush()) {
      return;
    }
    CopiedStore.checkpoint(run.store);
    int block = DriveFile.PAGE / ExpectedData.SECTOR;
    for (int i = 0; i < 4; i++) {
      int first = random.nextInt(Host.SECTORS / block) * block;
      host.run(List.of(new Host.Command(Host.Kind.WRITE, first, block, true)));
    }
    synchronized (this) {
      if (!run.hasEnded && run.store.isHealthy()) {
        drive.failWriteback(name -> name.startsWith("extents"));
        met(Fault.KILL, "a failed writeback that nobody is told of");
        drive.forgetWriteErrors();
      }
    }
  }

  private void reclaimMemory() {
    story.tell("memory is reclaimed");
    drive.reclaimMemory(!run.store.isHealthy());
  }

  /** Takes, deletes or rolls back to a snapshot, and merges what no view needs. */
  private void changeSnapshots() {
    int choice = snapshots.isEmpty() ? 2 : random.nextInt(snapshots.size() < 3 ? 4 : 2);
    if (choice >= 2) {
      if (host.flush()) {
        snapshots.put(views.snapshot(branch), host.expected.snapshot());
      }
    } else {
      long snapshot = FaultMix.pick(random, List.copyOf(snapshots.keySet()));
      if (choice == 0) {
        views.delete(snapshot);
        snapshots.remove(snapshot);
      } else {
        long restored = views.cloneOf(snapshot);
        views.delete(branch);
        branch = restored;
        host.expected = snapshots.get(snapshot).snapshot();
        Run now = run;
        host.use(device(branch), () -> now.hasEnded);
      }
      run.volume.collect(views.views().values(), views.number(), () -> true);
    }
    story.tell("views: %s", views.views());
  }

  /** Stops in order, unless the process has ended. */
  @Override
  public void close() throws IOException {
    if (run != null) {
      if (run.disk != null) {
        run.disk.close();
      }
      boolean isOrderly = run.disk != null && !run.hasEnded;
      end(random.nextBoolean() ? Fault.KILL : Fault.POWER_CUT);
      if (isOrderly && random.nextBoolean()) {
        drive.forgetWriteErrors();
      }
      run.files.delete();
    }
  }
}
