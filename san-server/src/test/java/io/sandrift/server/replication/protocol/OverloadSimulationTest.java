package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Seeded;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three simulated servers with copies of many partitions. Each message costs them time. */
@Tag("D7")
class OverloadSimulationTest {
  private final List<PartitionId> partitions = new ArrayList<>();
  private final List<PartitionState> seen = new ArrayList<>();
  private final Set<ServerId> droppedServers = new HashSet<>();
  private SimulatedWorld world;
  private int drops;

  @Seeded(4)
  void theResyncsAfterAPauseDropNoFurtherCopy(long seed) {
    start(seed, 900);
    world
        .servers()
        .forEach(server -> server.messageCost = (3 + world.random(3)) * SimulatedWorld.MILLI);
    SimulatedServer paused = world.servers().get(world.random(3));
    paused.pause();
    pass(4 + world.random(3));
    int dropsInThePause = drops;

    paused.resume();
    await(this::areAllInSync);
    pass(5);

    assertThat(dropsInThePause).isEqualTo(600);
    assertThat(drops).isEqualTo(dropsInThePause);
  }

  @Seeded(4)
  void aServerThatIsShortOfProcessorTimeKeepsItsCopies(long seed) {
    start(seed, 6);
    SimulatedServer starved = world.servers().get(world.random(3));

    starve(starved);
    pass(4);
    starved.messageCost = 0;
    pass(10);

    assertThat(drops).isZero();
  }

  @Test
  void aServerThatHangsWhileItIsShortOfProcessorTimeIsStillDropped() {
    start(1, 6);
    SimulatedServer starved = world.servers().get(0);

    starve(starved);
    starved.pause();
    pass(20);

    assertThat(seen).noneMatch(entry -> entry.inSync().contains(starved.id));
  }

  @Seeded(4)
  void aStarvedServerThatAnswersPingsKeepsItsCopiesDuringALongBacklog(long seed) {
    start(seed, 6);

    giveBacklog(world.servers().get(world.random(3)), 22);
    pass(40);

    assertThat(drops).isZero();
  }

  @Seeded(8)
  void aServerKeepsItsCopiesWhileItWorksOffTheBacklogOfAShortageThatHasEnded(long seed) {
    start(seed, 6);
    SimulatedServer starved = world.servers().get(world.random(3));
    giveBacklog(starved, 22);
    pass(14);

    for (int stretch : List.of(7, 5, 4, 2, 1)) {
      starved.setStretch(stretch);
      pass(1);
    }
    pass(40);

    assertThat(drops).isZero();
  }

  @Test
  void aServerThatHangsAfterItHasRecoveredIsDroppedPromptly() {
    start(1, 6);
    SimulatedServer server = world.servers().get(0);
    server.setStretch(10);
    pass(5);
    server.setStretch(1);
    pass(2);

    server.pause();
    pass(3);

    assertThat(seen).noneMatch(entry -> entry.inSync().contains(server.id));
  }

  @Seeded(8)
  void aStarvedServerWhoseDiskHangsIsDroppedDespiteItsPingsAndNoOtherIs(long seed) {
    start(seed, 6, 3);
    SimulatedServer starved = world.servers().get(world.random(3));
    world.servers().forEach(server -> server.messageCost = 20 * SimulatedWorld.MILLI);
    world.servers().forEach(server -> server.stretch = 10);

    starved.copies().forEach(copy -> copy.isStuck = true);
    pass(45);

    assertThat(droppedServers).containsExactly(starved.id);
    assertThat(drops).isEqualTo(partitions.size());
  }

  private void giveBacklog(SimulatedServer server, int seconds) {
    server.stretch = 10;
    server.messageCost = 1;
    server.busyUntil = world.now() + seconds * SimulatedWorld.SECOND;
  }

  /** Its queue then grows by about a second in each second. */
  private static void starve(SimulatedServer server) {
    server.stretch = 10;
    server.messageCost = 150 * SimulatedWorld.MILLI;
  }

  private void start(long seed, int count) {
    start(seed, count, 2);
  }

  private void start(long seed, int count, int copies) {
    world = new SimulatedWorld(seed, false);
    world.trouble = 0;
    world.listsServers = true;
    world.changed = this::countDrops;
    List<SimulatedServer> servers = world.servers();
    for (int i = 0; i < 3; i++) {
      servers.add(new SimulatedServer(world, "server-" + i, 1, true, SafetyRule.Book.ALL));
    }
    for (int i = 0; i < count; i++) {
      PartitionId partition = new PartitionId(new VolumeId(new UUID(1, 2)), i);
      PartitionState entry =
          PartitionState.first(
              IntStream.range(i, i + copies).mapToObj(n -> servers.get(n % 3).id).toList());
      partitions.add(partition);
      seen.add(entry);
      world.create(partition, entry);
      servers.forEach(server -> server.create(partition, 1));
    }
    servers.forEach(SimulatedServer::start);
    pass(3);
    await(this::areAllInSync);
    pass(4);
    drops = 0;
    droppedServers.clear();
  }

  private void countDrops(PartitionId partition) {
    PartitionState after = world.entry(partition);
    PartitionState before = seen.set(partition.number(), after);
    drops += after.inSync().containsAll(before.inSync()) ? 0 : 1;
    before.inSync().stream().filter(after::isBehind).forEach(droppedServers::add);
  }

  private boolean areAllInSync() {
    return partitions.stream()
        .map(world::entry)
        .allMatch(entry -> entry.inSync().containsAll(entry.replicas()));
  }

  private void await(BooleanSupplier condition) {
    for (int seconds = 0; !condition.getAsBoolean(); seconds++) {
      assertThat(seconds).as("seconds, with %d drops", drops).isLessThan(60);
      pass(1);
    }
  }

  private void pass(long seconds) {
    long until = world.now() + seconds * SimulatedWorld.SECOND;
    while (world.step(until)) {
      // Time passes.
    }
  }
}
