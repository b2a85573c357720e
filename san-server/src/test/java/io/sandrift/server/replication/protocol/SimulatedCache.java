package io.sandrift.server.replication.protocol;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.cache.CacheMarker;
import io.sandrift.server.hosting.cache.CachedWrites;
import io.sandrift.server.hosting.cache.MemoryMarks;
import io.sandrift.volume.catalog.CacheMode;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The volume's cache mode, and the real {@link CacheMarker} of each client's server. Their minute
 * lasts a second, so that marks come and go within a schedule.
 */
final class SimulatedCache {

  private static final int FASTER = 60;

  private final SimulatedWorld world;
  private final MemoryMarks marks = new MemoryMarks(this::trip);
  private final List<SessionServer> servers = new ArrayList<>();
  private Volume volume =
      new Volume(
          ReplicaSimulation.VOLUME, VolumeSpec.of(new VolumeName("db"), 1 << 20), Instant.EPOCH, 0);

  /** It hears late of a change of mode. */
  private final class SessionServer {
    private final CacheMarker marker;
    private CacheMode mode = CacheMode.WRITE_THROUGH;

    SessionServer(SimulatedClient client) {
      marker =
          at("session-" + servers.size()).marker(volume, () -> Optional.of(mode), client::flushAll);
      client.cacheMark = () -> mode == CacheMode.WRITE_THROUGH ? 0 : marker.use();
    }

    void hear() {
      mode = CacheMode.of(volume.live());
      marker.settle();
    }
  }

  /** Begins with write-through. */
  SimulatedCache(SimulatedWorld world, List<SimulatedClient> clients) {
    this.world = world;
    setMode(CacheMode.WRITE_THROUGH);
    clients.forEach(client -> servers.add(new SessionServer(client)));
    world.mayHaveCachedWrites = () -> at("replica").mayExist(List.of(volume));
  }

  void changeModesAllTheTime() {
    if (world.now() < ReplicaSimulation.TROUBLE) {
      setMode(world.happens(0.6) ? CacheMode.WRITE_BACK : CacheMode.WRITE_THROUGH);
      world.after(
          world.random(SimulatedWorld.SECOND / 2, 8 * SimulatedWorld.SECOND),
          this::changeModesAllTheTime);
    }
  }

  private void setMode(CacheMode mode) {
    world.say(() -> "the volume is " + mode.word());
    volume =
        volume.changed(JsonNodeFactory.instance.objectNode().put(CacheMode.FIELD, mode.word()));
    servers.forEach(
        server ->
            world.after(world.random(SimulatedWorld.MILLI, SimulatedWorld.SECOND), server::hear));
  }

  private CachedWrites at(String server) {
    return new CachedWrites(marks, time -> after(time.toNanos() / FASTER), new ServerId(server));
  }

  private CompletableFuture<?> trip() {
    long longest = (world.happens(0.01 * world.trouble) ? 2000 : 5) * SimulatedWorld.MILLI;
    return after(world.random(0, longest))
        .thenRun(
            () -> {
              if (world.happens(0.01 * world.trouble)) {
                throw new IllegalStateException("the connection to ZooKeeper is lost");
              }
            });
  }

  private CompletableFuture<?> after(long nanos) {
    CompletableFuture<Void> passed = new CompletableFuture<>();
    world.after(nanos, () -> passed.complete(null));
    return passed;
  }
}
