package io.sandrift.server.drives;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.util.ResourceLeakDetector;
import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.server.drives.Host.Command;
import io.sandrift.server.drives.Host.Kind;
import io.sandrift.server.store.CopiedStore;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.LineageStore;
import io.sandrift.volume.partition.PartitionState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** One of two copies has a compressed stripe unit, of which its drive can't read several frames. */
@Tag("S12")
@Tag("gate")
class UnreadableFramesIT {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final String EXTENTS = "extents-256k-0";
  private static final int PAGE = DriveFile.PAGE / ExpectedData.SECTOR;
  private static final int UNIT = Host.UNIT / ExpectedData.SECTOR;

  private final ScenarioLog story = new ScenarioLog();
  private final Host host = new Host(story, () -> ExpectedData.Excuse.NONE);
  private final ResourceLeakDetector.Level leaks = ResourceLeakDetector.getLevel();
  private SimulatedSite site;
  private Machine primary;
  private Machine secondary;

  @BeforeEach
  void writeFirstUnit(@TempDir(factory = FailingDrivesIT.InMemory.class) Path directory) {
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED); // a crash releases nothing
    site =
        new SimulatedSite(
            story, ENSEMBLE.connectString(), directory, new TwoCopies(), new BusyCompressor(false));
    until(
        () ->
            site.machines.stream()
                .allMatch(its -> its.running().flatMap(ServerProcess::lineage).isPresent()));
    ServerProcess server = site.machines.get(0).running().orElseThrow();
    host.use(server.server().logIn(site.volume).device(), server::hasEnded);
    until(host::flush);
    host.run(List.of(new Command(Kind.WRITE, 0, UNIT, true)));
    until(() -> entry().inSync().size() == 2);
    int first = entry().primary().equals(site.holders().get(0).id) ? 0 : 1;
    primary = site.holders().get(first);
    secondary = site.holders().get(1 - first);
  }

  @AfterEach
  void close() throws InterruptedException {
    site.close();
    ResourceLeakDetector.setLevel(leaks);
  }

  @Test
  void aReadRepairsFramesThatStayUnreadable() {
    failFrames(primary);

    assertThat(host.unreadableBlocks()).isZero();

    until(() -> store(primary).damage().blocks() == 0);
    assertThat(entry().primary()).isEqualTo(primary.id);
    assertThat(store(primary).damage().foundBlocks()).isPositive();
  }

  @Test
  void aResyncEndsAlthoughFramesStayUnreadable() {
    failFrames(secondary);
    long epoch = entry().epoch();

    host.run(List.of(new Command(Kind.WRITE, UNIT - PAGE, PAGE, true)));

    until(() -> entry().epoch() > epoch && entry().inSync().size() == 2);
    site.setStormy(true);
    primary.stayAway();
    primary.end(Fault.KILL);
    ServerProcess server = secondary.running().orElseThrow();
    host.use(server.server().logIn(site.volume).device(), server::hasEnded);
    until(() -> host.unreadableBlocks() == 0);
  }

  /** The slot begins with a header, and each frame of these data fits into one page. */
  private void failFrames(Machine machine) {
    LineageStore volume = store(machine).find(site.volume.lineage()).orElseThrow();
    long header = CopiedStore.compress(volume, 0) / DriveFile.PAGE;
    assertThat(volume.hasCompressedUnits()).isTrue();
    machine
        .drives
        .get(0)
        .change(EXTENTS, file -> List.of(1, 3).forEach(i -> file.weaken(header + i)));
  }

  private static ExtentStore store(Machine machine) {
    return machine.running().orElseThrow().disks().first().store();
  }

  private PartitionState entry() {
    return site.map().entry(0);
  }

  private void until(BooleanSupplier condition) {
    await()
        .pollInSameThread()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> {
              site.requireNoFailure();
              return condition.getAsBoolean();
            });
  }
}
