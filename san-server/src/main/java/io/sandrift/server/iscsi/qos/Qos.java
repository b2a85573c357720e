package io.sandrift.server.iscsi.qos;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.iscsi.SessionWatcher;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.volume.balance.NeighbourLimit;
import io.sandrift.volume.catalog.Limits;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeListener;
import io.sandrift.volume.catalog.VolumeName;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;

/**
 * Enforces the IOPS and throughput limits of the volumes that have sessions at this server, and
 * measures their traffic. It keeps no state for other volumes, and has a timer only while a limited
 * volume is in use. Safe for all threads; never blocks.
 *
 * <p>Volumes are identified here by the last part of their target names, which a rename doesn't
 * change. A published snapshot, such as {@code db:monday}, is counted separately from its volume,
 * with the same maximums.
 */
public final class Qos implements SessionWatcher, VolumeListener, AutoCloseable {

  private final Function<VolumeName, Optional<Volume>> volumes;
  private final Function<VolumeName, Optional<Volume>> byName;
  private final ClassLimits classes;
  private final Worker thread = new Worker("qos");
  private final LimitSharing sharing;
  private final Map<String, MountedVolume> mounted = new ConcurrentHashMap<>();
  private long measuredNanos = System.nanoTime();
  private volatile long guaranteedIops;
  private volatile List<NeighbourLimit> lowered = List.of();
  private final BiPredicate<Volume, String> isCopying;

  /**
   * @param volumes finds a target's volume in memory
   * @param isCopying whether an initiator only copies a volume, as an import or an export does;
   *     must not block
   */
  public Qos(
      Function<VolumeName, Optional<Volume>> volumes,
      Function<VolumeName, Optional<Volume>> byName,
      CuratorFramework zookeeper,
      PeerCalls peers,
      Supplier<List<ServerId>> otherServers,
      BiPredicate<Volume, String> isCopying) {
    this.isCopying = isCopying;
    this.volumes = volumes;
    this.byName = byName;
    this.classes = new ClassLimits(zookeeper);
    this.sharing = new LimitSharing(peers, otherServers, thread);
  }

  public void start() {
    classes.start(this::applyLimits);
    sharing.start();
  }

  @Override
  public void close() {
    classes.close();
    thread.close();
  }

  public ClassLimits classes() {
    return classes;
  }

  /** What a normal session has mounted: {@code db}, or {@code db:monday}. */
  public static String volumeOf(Session session) {
    return Objects.requireNonNull(session.identity().targetName())
        .substring(VolumeName.TARGET_PREFIX.length());
  }

  /** The present name of the volume or snapshot that a target shows. */
  public String nameOf(String target) {
    int end = target.contains(":") ? target.indexOf(':') : target.length();
    return volumes
        .apply(new VolumeName(target.substring(0, end)))
        .map(volume -> volume.name() + target.substring(end))
        .orElse(target);
  }

  /** The effective limits of a volume or a published snapshot. */
  private Limits limitsOf(String name) {
    int colon = name.indexOf(':');
    if (colon >= 0) {
      Limits ofVolume = limitsOf(name.substring(0, colon));
      return new Limits(ofVolume.maxIops(), ofVolume.maxBytesPerSecond(), ofVolume.burst(), 0);
    }
    return volumes.apply(new VolumeName(name)).map(classes::inForce).orElse(Limits.NONE);
  }

  /** The traffic of a volume's sessions here in the last second. */
  public Traffic useOf(String name) {
    MountedVolume volume = mounted.get(name);
    return volume == null ? Traffic.NONE : volume.rates();
  }

  /**
   * How many sessions of hosts a volume has here, without those of its snapshots. A session that
   * only copies the volume doesn't count, so that the data never follow it.
   */
  public int sessionsOf(VolumeName name) {
    Volume volume = byName.apply(name).orElse(null);
    MountedVolume here = volume == null ? null : mounted.get(volume.status().target().value());
    return volume == null || here == null
        ? 0
        : (int) here.initiators().stream().filter(each -> !isCopying.test(volume, each)).count();
  }

  /** The sum of the minimums of the volumes that have sessions here. */
  public long guaranteedIops() {
    return guaranteedIops;
  }

  /**
   * A mounted volume's limits, all that its sessions here have done, and what they wait for now.
   */
  public record Usage(String name, Limits limits, Traffic total, int inFlight) {}

  /** The usage of each volume that has sessions here. */
  public List<Usage> usage() {
    return mounted.entrySet().stream()
        .map(
            entry ->
                new Usage(
                    nameOf(entry.getKey()),
                    entry.getValue().limits(),
                    entry.getValue().total(),
                    entry.getValue().inFlight()))
        .toList();
  }

  @Override
  public void began(Session session) {
    String name = volumeOf(session);
    synchronized (mounted) {
      mounted.computeIfAbsent(name, this::mount).add(session);
    }
  }

  private MountedVolume mount(String name) {
    MountedVolume volume = new MountedVolume(limiter -> sharing.wake(name, limiter));
    limit(name, volume);
    return volume;
  }

  @Override
  public void ended(Session session) {
    MountedVolume volume = mounted.get(volumeOf(session));
    if (volume != null) {
      volume.remove(session);
    }
  }

  @Override
  public void added(Volume volume) {
    if (mounted.containsKey(volume.status().target().value())) {
      applyLimits();
    }
  }

  @Override
  public void changed(Volume before, Volume now) {
    if (!before.live().limits().equals(now.live().limits())
        || !before.fixed().serviceClass().equals(now.fixed().serviceClass())) {
      applyLimits();
    }
  }

  @Override
  public void removed(Volume volume) {
    // The volume's sessions end, and then it is forgotten.
  }

  private void applyLimits() {
    thread.execute(() -> all().forEach(this::limit));
  }

  private void limit(String target, MountedVolume volume) {
    volume.limitTo(
        limitsOf(target), loweredFor(nameOf(target)).map(NeighbourLimit::maxIops).orElse(0));
  }

  /** Replaces the temporary limits that protect other volumes' minimum IOPS. */
  public void lower(List<NeighbourLimit> limits) {
    if (!limits.equals(lowered)) {
      lowered = List.copyOf(limits);
      applyLimits();
    }
  }

  /** The temporary limit of the volume or snapshot of that name. */
  public Optional<NeighbourLimit> loweredFor(String name) {
    return lowered.stream().filter(limit -> limit.volume().equals(name)).findAny();
  }

  /** The lineage of the volume or snapshot of that name. */
  public Optional<VolumeId> lineageOf(String name) {
    return byName.apply(new VolumeName(name.split(":")[0])).map(Volume::lineage);
  }

  /** Includes a volume that is being mounted with the limits from before a change. */
  private Map<String, MountedVolume> all() {
    synchronized (mounted) {
      return new HashMap<>(mounted);
    }
  }

  /**
   * Ends a window of measuring, and forgets what is unused. Called by the load monitor's thread.
   */
  public void measure() {
    long now = System.nanoTime();
    double seconds = Math.max(1, now - measuredNanos) / 1e9;
    measuredNanos = now;
    long guaranteed = 0;
    for (Iterator<MountedVolume> all = mounted.values().iterator(); all.hasNext(); ) {
      MountedVolume volume = all.next();
      volume.measure(seconds);
      guaranteed += volume.guaranteedIops();
      synchronized (mounted) {
        if (volume.isUnused()) {
          all.remove();
        }
      }
    }
    guaranteedIops = guaranteed;
  }
}
