package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.Content;
import io.sandrift.server.replication.protocol.PartitionId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the copying of all resyncs for which this server is the source. The partition with the
 * fewest in-sync replicas goes first, then the oldest resync. It runs on the {@link ReplicaLoop};
 * any thread may read its statistics.
 *
 * <p>Each source disk has its own window of grains (64 KiB ranges) in flight. Their sum is limited
 * too, because lease renewals and hosts' writes share the network link. That limit grows while the
 * receivers answer promptly.
 */
final class ResyncScheduler {
  /** This many grains (1 MiB) may always be in flight, and the limit grows by as many at a time. */
  static final int WINDOW = 16;

  /** The most grains (4 MiB) in flight from one disk. */
  static final int DISK_WINDOW = 64;

  /**
   * The limit on grains in flight for resyncs with a slow disk or link, which would otherwise soon
   * fill the window.
   */
  static final int SLOW_WINDOW = 4;

  /** A later answer of a receiver shows that grains queue on the way. */
  static final Duration MAX_PROMPT_DELAY = Duration.ofMillis(50);

  private static final Comparator<Resync> ORDER =
      Comparator.<Resync>comparingInt(resync -> resync.inSync)
          .thenComparingLong(resync -> resync.number);

  /**
   * The copying of neighbouring grains.
   *
   * @param work calls its argument once, with the content sent or null
   */
  record Copy(int grains, Consumer<Consumer<@Nullable Content>> work) {}

  private record Key(PartitionId partition, ServerId to) {}

  /** A disk that resyncs read from. */
  private static final class Source {
    final int disk;
    final TreeSet<Resync> ready = new TreeSet<>(ORDER);
    final TreeSet<Resync> readyAndSlow = new TreeSet<>(ORDER);
    int resyncs;
    int inFlight;

    Source(int disk) {
      this.disk = disk;
    }
  }

  private static final class Resync {
    final Key key;
    final Source source;
    final int inSync;
    final long number;
    final BooleanSupplier isSlow;
    final Queue<Copy> copies = new ArrayDeque<>();

    /** Grains that are in flight, or whose pause isn't over. */
    int busy;

    int pauses;

    Resync(Key key, Source source, int inSync, long number, BooleanSupplier isSlow) {
      this.key = key;
      this.source = source;
      this.inSync = inSync;
      this.number = number;
      this.isSlow = isSlow;
    }
  }

  private final ServerId self;
  private final ReplicaLoop loop;
  private final Map<Key, Resync> resyncs = new HashMap<>();
  private final Map<Integer, Source> sources = new HashMap<>();

  /** How many resyncs each server receives. */
  private final Map<ServerId, Integer> receivers = new HashMap<>();

  private final AtomicLong bytes = new AtomicLong();
  private final Supplier<ResyncThrottle> pace;
  private volatile double bytesPerSecond;
  private long begun;
  private int inFlight;
  private int slowInFlight;
  private long advancedBytes;

  /** The limit on the grains of all disks together. */
  private int totalWindow = WINDOW;

  /** Whether that limit has held a grain back since it last changed. */
  private boolean isWindowFull;

  ResyncScheduler(ServerId self, ReplicaLoop loop, Supplier<ResyncThrottle> pace) {
    this.pace = pace;
    this.self = self;
    this.loop = loop;
  }

  boolean hasLowRate(PartitionId partition, ServerId to) {
    return pace.get().hasLowRate(partition.volume(), partition.number(), to);
  }

  /**
   * See {@code ReplicaEnvironment.inTurn}.
   *
   * @param disk has the partition here
   * @param isSlow whether the resync currently reads or writes through a slow disk or link
   */
  void add(
      PartitionId partition, ServerId to, int disk, int inSync, BooleanSupplier isSlow, Copy copy) {
    Key key = new Key(partition, to);
    Resync resync = resyncs.get(key);
    if (resync == null) {
      resync = new Resync(key, sources.computeIfAbsent(disk, Source::new), inSync, begun++, isSlow);
      resyncs.put(key, resync);
      count(resync, 1);
    }
    resync.copies.add(copy);
    requeue(resync);
    loop.soon(this::proceed);
  }

  private void count(Resync resync, int change) {
    resync.source.resyncs += change;
    if (resync.source.resyncs == 0) {
      sources.remove(resync.source.disk);
    }
    receivers.merge(resync.key.to(), change, Integer::sum);
    receivers.remove(resync.key.to(), 0);
    pace.get().readsFrom(sources.size());
  }

  /** A server has answered a renewal of leases, which travels behind the grains. */
  void answeredAfter(ServerId server, long nanos) {
    if (resyncs.isEmpty()) {
      totalWindow = WINDOW;
      isWindowFull = false;
    } else if (receivers.containsKey(server) && nanos > MAX_PROMPT_DELAY.toNanos()) {
      totalWindow = Math.max(WINDOW, totalWindow / 2);
      isWindowFull = false;
    } else if (receivers.containsKey(server) && isWindowFull) {
      totalWindow += WINDOW;
      isWindowFull = false;
      loop.soon(this::proceed);
    }
  }

  private void requeue(Resync resync) {
    Source source = resync.source;
    source.ready.remove(resync);
    source.readyAndSlow.remove(resync);
    if (resync.pauses == 0 && !resync.copies.isEmpty()) {
      (resync.isSlow.getAsBoolean() ? source.readyAndSlow : source.ready).add(resync);
    }
    if (resync.busy == 0 && resync.copies.isEmpty() && resyncs.remove(resync.key, resync)) {
      count(resync, -1);
    }
  }

  private @Nullable Resync next() {
    Resync best = null;
    for (Source source : sources.values()) {
      best = source.inFlight < DISK_WINDOW ? first(best, next(source)) : best;
    }
    return best;
  }

  private @Nullable Resync next(Source source) {
    while (!source.ready.isEmpty() && source.ready.first().isSlow.getAsBoolean()) {
      requeue(source.ready.first()); // it has turned slow while it waited
    }
    boolean takesSlow = !source.readyAndSlow.isEmpty() && slowInFlight < SLOW_WINDOW;
    return first(
        source.ready.isEmpty() ? null : source.ready.first(),
        takesSlow ? source.readyAndSlow.first() : null);
  }

  private static @Nullable Resync first(@Nullable Resync one, @Nullable Resync other) {
    return other == null || (one != null && ORDER.compare(one, other) < 0) ? one : other;
  }

  private void proceed() {
    for (Resync resync = next(); resync != null; resync = next()) {
      if (inFlight - slowInFlight >= totalWindow) {
        isWindowFull = true;
        return;
      }
      PartitionId partition = resync.key.partition();
      long wait =
          pace.get().nanosUntilAllowed(partition.volume(), partition.number(), resync.key.to());
      if (wait > 0) {
        resync.busy++;
        pause(resync, wait);
        requeue(resync);
      } else {
        copyGrain(resync);
      }
    }
  }

  private void copyGrain(Resync resync) {
    var copy = resync.copies.remove();
    boolean isSlow = resync.source.readyAndSlow.contains(resync);
    addInFlight(resync, copy.grains(), isSlow);
    resync.busy++;
    requeue(resync);
    copy.work().accept(sent -> loop.soon(() -> copied(resync, copy, isSlow, sent)));
  }

  private void addInFlight(Resync resync, int grains, boolean isSlow) {
    inFlight += grains;
    resync.source.inFlight += grains;
    slowInFlight += isSlow ? grains : 0;
  }

  private void copied(Resync resync, Copy copy, boolean wasSlow, @Nullable Content sent) {
    int count = sent instanceof CopiedPart last ? last.bytesSoFar() : 0;
    addInFlight(resync, -copy.grains(), wasSlow);
    bytes.addAndGet(resync.key.to().equals(self) ? 0 : count);
    PartitionId partition = resync.key.partition();
    long pause =
        count == 0
            ? 0
            : pace.get()
                .recordCopied(partition.volume(), partition.number(), resync.key.to(), count);
    if (pause > 0) {
      pause(resync, pause);
    } else {
      resync.busy--;
    }
    requeue(resync);
    proceed();
  }

  private void pause(Resync resync, long nanos) {
    resync.pauses++;
    loop.after(Duration.ofNanos(nanos), () -> paused(resync));
  }

  private void paused(Resync resync) {
    resync.pauses--;
    resync.busy--;
    requeue(resync);
    proceed();
  }

  void advanced(long count) {
    advancedBytes += count;
  }

  /**
   * Updates the rate at which the resyncs' backlogs shrink. It includes grains that were only
   * compared, so that it gives the time left.
   *
   * @param passed the time since the last call
   */
  void measure(Duration passed) {
    double rate = advancedBytes * 1e9 / (double) passed.toNanos();
    advancedBytes = 0;
    double before = bytesPerSecond;
    bytesPerSecond = before == 0 || resyncs.isEmpty() ? rate : 0.75 * before + 0.25 * rate;
  }

  long bytes() {
    return bytes.get();
  }

  double bytesPerSecond() {
    return bytesPerSecond;
  }
}
