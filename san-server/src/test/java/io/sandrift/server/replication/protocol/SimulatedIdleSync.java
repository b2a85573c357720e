package io.sandrift.server.replication.protocol;

import java.util.function.Consumer;

/** The disk of one copy as its {@link IdleSync} sees it. Syncs are slow, so writes meet them. */
final class SimulatedIdleSync implements IdleSync.Disk {

  private final SimulatedWorld world;
  private final SimulatedServer server;
  private final SimulatedCopy copy;

  SimulatedIdleSync(SimulatedWorld world, SimulatedServer server, SimulatedCopy copy) {
    this.world = world;
    this.server = server;
    this.copy = copy;
  }

  /** A failure is left to the next flush: the store, which would record it, isn't simulated. */
  @Override
  public void syncWithChecksums(Consumer<Boolean> then) {
    if (copy.failsNextSync || !copy.isSyncable()) {
      then.accept(false);
      return;
    }
    for (int grain = 0; grain < copy.grains(); grain++) {
      copy.writeBack(grain);
    }
    server.idleSyncs++;
    long run = server.run();
    world.after(
        world.random(100 * SimulatedWorld.MILLI, 600 * SimulatedWorld.MILLI),
        () -> server.run(run, () -> then.accept(true)));
  }

  @Override
  public boolean isClean() {
    return copy.isClean || !world.syncsIdleCopies;
  }

  @Override
  public void setClean() {
    world.say(() -> server.id + "  " + copy.partition.number() + " is clean");
    copy.isClean = true;
  }
}
