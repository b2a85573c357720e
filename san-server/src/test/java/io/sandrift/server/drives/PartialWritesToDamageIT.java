package io.sandrift.server.drives;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.util.ResourceLeakDetector;
import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.server.drives.Host.Command;
import io.sandrift.server.drives.Host.Kind;
import io.sandrift.volume.partition.PartitionState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A host writes one sector of a corrupt block while the other of two copies is away. */
@Tag("S12")
@Tag("gate")
class PartialWritesToDamageIT {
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
    logIn(site.machines.get(0));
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
  void theCopyThatReturnsStillRepairsTheOtherSectors() {
    stopSecondary();
    corruptFirstBlock(primary);

    boolean isTakenMeanwhile = write(3, 1);
    startSecondary();

    assertThat(host.unreadableBlocks()).isZero();
    assertThat(isTakenMeanwhile).isFalse();
    assertThat(write(3, 1)).isTrue();
    assertThat(host.unreadableBlocks()).isZero();
  }

  @Test
  void theBlockCanBeOverwrittenWhole() {
    stopSecondary();
    corruptFirstBlock(primary);

    assertThat(write(0, PAGE)).isTrue();

    assertThat(host.unreadableBlocks()).isZero();
  }

  @Test
  void theBlockCanBeOverwrittenInPartsOnceTheOtherServerIsRemoved() {
    stopSecondary();
    corruptFirstBlock(primary);

    primary.running().orElseThrow().server().noteLeft(Set.of(secondary.id));

    until(() -> write(0, 1));
    assertThat(write(1, PAGE - 1)).isTrue();
    assertThat(host.unreadableBlocks()).isZero();
  }

  /** Returns whether the write was acknowledged. */
  private boolean write(int first, int sectors) {
    Set<Integer> before = host.expected.possible(first);
    host.run(List.of(new Command(Kind.WRITE, first, sectors, true)));
    return Collections.disjoint(before, host.expected.possible(first));
  }

  private void stopSecondary() {
    logIn(primary);
    site.setStormy(true);
    secondary.stayAway();
    secondary.end(Fault.KILL);
    until(() -> write(UNIT - PAGE, PAGE) && entry().inSync().equals(List.of(primary.id)));
  }

  private void startSecondary() {
    site.setStormy(false);
    until(() -> entry().inSync().size() == 2 && host.flush());
  }

  /** The first unit has the first slot. */
  private static void corruptFirstBlock(Machine machine) {
    machine.drives.get(0).change(EXTENTS, file -> SilentDamage.flip(file, 0, 100, 1));
  }

  private void logIn(Machine machine) {
    ServerProcess server = machine.running().orElseThrow();
    host.use(server.server().logIn(site.volume).device(), server::hasEnded);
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
