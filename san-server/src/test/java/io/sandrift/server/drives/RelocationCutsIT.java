package io.sandrift.server.drives;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.util.ResourceLeakDetector;
import io.sandrift.load.Seeds;
import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.task.Worker;
import io.sandrift.server.drives.Host.Command;
import io.sandrift.server.drives.Host.Kind;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.store.LineageStore;
import io.sandrift.server.store.file.StoreException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Cuts the power before the first access of a move to either drive, then before the second, and so
 * on, until a move ends first. The volume has one copy, so that no other hides a loss.
 */
@Tag("S12")
@Tag("gate")
class RelocationCutsIT {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final int PAGE = DriveFile.PAGE / ExpectedData.SECTOR;
  private static final int UNIT = Host.UNIT / ExpectedData.SECTOR;

  @TempDir(factory = FailingDrivesIT.InMemory.class)
  Path directory;

  private final ScenarioLog story = new ScenarioLog();
  private SimulatedSite site;
  private Machine machine;
  private Host host;
  private ServerProcess server;

  @Test
  void aMoveThatLosesPowerAtAnyAccessKeepsAllAcknowledgedData() throws Throwable {
    play(this::cutAtEachAccess);
  }

  @Test
  void aMoveCopiesAgainWhatItsTargetHasDroppedWithItsChecksums() throws Throwable {
    play(this::dropWritesOfTarget);
  }

  @Test
  void aMoveKeepsItsSourceWhileThatFailsToReadABlock() throws Throwable {
    play(this::failSectorsOfSource);
  }

  private void failSectorsOfSource() {
    logIn();
    host.run(List.of(new Command(Kind.WRITE, 0, UNIT, true)));
    int from = location();
    machine.drives.get(from).failSectors(file -> file.startsWith("extents"));

    assertThatThrownBy(() -> server.moveNow(0, from)).hasMessageContaining("can't read a block");

    Disk source = server.disks().find(from).orElseThrow();
    assertThat(source.store().allocatedBytes(site.volume.lineage())).isPositive();
  }

  private void dropWritesOfTarget() throws StoreException {
    logIn();
    host.run(List.of(new Command(Kind.WRITE, 0, UNIT, true)));
    int from = location();
    Disk target = server.disks().find(1 - from).orElseThrow();
    AtomicInteger steps = new AtomicInteger();

    // The first step comes before the unit is copied, and the second before it is compared.
    server.moveNow(
        0,
        from,
        () -> {
          if (steps.incrementAndGet() == 2) {
            LineageStore copy = target.store().find(site.volume.lineage()).orElseThrow();
            assertThat(copy.isAllocated(0)).isTrue();
            copy.erase(0); // a new slot without its writes reads as zeros too
          }
        });

    assertThat(location()).isNotEqualTo(from);
    assertThat(host.unreadableBlocks()).isZero();
  }

  private void play(Executable steps) throws Throwable {
    ResourceLeakDetector.Level leaks = ResourceLeakDetector.getLevel();
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED); // a crash releases nothing
    Runnable giveLogsBack = ScenarioLog.takeLogs();
    site =
        new SimulatedSite(
            story,
            ENSEMBLE.connectString(),
            directory,
            new OneCopyOnTwoDrives(),
            new BusyCompressor(false));
    try {
      machine = site.holders().get(0);

      assertThat(site.holders()).singleElement().matches(its -> its.drives.size() == 2);
      host = new Host(story, () -> ExpectedData.Excuse.NONE);
      steps.execute();
    } catch (Throwable e) {
      story.tell(e);
      Files.writeString(
          Files.createDirectories(Path.of("target", "drives")).resolve("move.txt"),
          story.toString());
      throw e;
    } finally {
      site.close();
      giveLogsBack.run();
      ResourceLeakDetector.setLevel(leaks);
    }
  }

  private void cutAtEachAccess() {
    logIn();
    int cutsAfterTheRecord = 0;
    int access = 0;
    for (boolean isCut = true; isCut; access++) {
      // A whole move clears what the last cut has left, so that all cut ones take the same steps.
      move(() -> {});
      host.run(
          List.of(
              new Command(Kind.WRITE, 0, 3 * UNIT, false),
              new Command(Kind.WRITE, 4 * UNIT, PAGE, true)));
      assertThat(host.flush())
          .as(() -> "the flush after these steps:\n" + story.lastLines(30))
          .isTrue();
      int from = location();
      armBefore(access);
      // These reach the source while it is copied, or the target after that.
      move(
          () ->
              List.of(0, 2 * UNIT)
                  .forEach(first -> host.run(List.of(new Command(Kind.WRITE, first, PAGE, true)))));
      machine.drives.forEach(drive -> drive.arm(() -> null));
      isCut = server.hasEnded();
      cutsAfterTheRecord += isCut && location() != from ? 1 : 0;
      logIn();
      machine.reclaimMemory();
      assertThat(host.unreadableBlocks()).as("blocks lost at access %d", access).isZero();
    }
    System.out.println(access - 1 + " cuts, " + cutsAfterTheRecord + " of them after the record");
    assertThat(cutsAfterTheRecord).isBetween(1, access - 2);
  }

  private void armBefore(int access) {
    AtomicInteger seen = new AtomicInteger();
    Drive.Trap trap = new Drive.Trap(Fault.POWER_CUT, file -> seen.getAndIncrement() == access, 0);
    machine.drives.forEach(drive -> drive.arm(new ArrayDeque<>(List.of(trap))::poll));
  }

  private int location() {
    return machine.locations.diskOf(site.volume.lineage(), 0);
  }

  /** Moves the first partition to the other drive, and returns at the end of that or the server. */
  private void move(Runnable meanwhile) {
    ServerProcess its = server;
    int from = location();
    try (Worker mover = new Worker("mover")) {
      CompletableFuture<?> move =
          mover.submit(
              () -> {
                try {
                  its.moveNow(0, from);
                } catch (NoSuchElementException e) {
                  // A host's write has met the cut, and the volume closed before the move began.
                  assertThat(its.hasEnded()).as("%s", e).isTrue();
                }
                return true;
              });
      meanwhile.run();
      until(() -> move.isDone() || its.hasEnded());
      if (!its.hasEnded()) {
        move.join();
      }
    }
  }

  private void logIn() {
    if (server == null || server.hasEnded()) {
      until(() -> machine.running().flatMap(ServerProcess::lineage).isPresent());
      server = machine.running().orElseThrow();
      host.use(server.server().logIn(site.volume).device(), server::hasEnded);
      // The first flush after a cut says that cached writes may be lost.
      until(host::flush);
    }
  }

  private void until(BooleanSupplier condition) {
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(5))
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> {
              site.requireNoFailure();
              return condition.getAsBoolean();
            });
  }

  /** Answers the first two choices of a {@link SimulatedSite}: its copies, and their drives. */
  @SuppressWarnings("serial")
  private static final class OneCopyOnTwoDrives extends Random {
    private final ArrayDeque<Integer> first = new ArrayDeque<>(List.of(0, 1));

    OneCopyOnTwoDrives() {
      super(Seeds.one());
    }

    @Override
    public int nextInt(int bound) {
      return first.isEmpty() ? super.nextInt(bound) : first.poll();
    }
  }
}
