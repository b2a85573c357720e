package io.sandrift.server.admin.snapshots;

import io.sandrift.load.task.Worker;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.store.snapshot.ViewUsage;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Computes how much space snapshots take, for the admin API. It applies a timeout, because the
 * primary server of each of the volume's partitions must scan its index, and one of them may be
 * unreachable. Safe for all threads that may wait.
 */
public final class SnapshotSizes implements AutoCloseable {

  /**
   * A list omits the sizes after this time. The count continues, and a later list shows its result.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final int THREADS = 2;

  /**
   * @param byNumber of one lineage's points
   * @param missing why a point isn't among them
   */
  record Counted(Map<Long, ViewUsage> byNumber, String missing) {}

  private final Function<Volume, Map<Long, ViewUsage>> usage;
  private final Duration timeout;

  /** Each request has at most one count waiting here. */
  private final Worker threads = new Worker("admin-sizes", THREADS);

  public SnapshotSizes(Function<Volume, Map<Long, ViewUsage>> usage) {
    this(usage, TIMEOUT);
  }

  SnapshotSizes(Function<Volume, Map<Long, ViewUsage>> usage, Duration timeout) {
    this.usage = usage;
    this.timeout = timeout;
  }

  /** For one answer and its thread: counts each lineage once, and all within one time limit. */
  Function<Volume, Counted> forOneRequest() {
    long deadline = System.nanoTime() + timeout.toNanos();
    Map<VolumeId, Counted> known = new HashMap<>();
    return volume -> known.computeIfAbsent(volume.lineage(), id -> count(volume, deadline));
  }

  private Counted count(Volume volume, long deadline) {
    Counted late =
        new Counted(
            Map.of(),
            "they weren't counted within "
                + Words.rounded(timeout)
                + "; repeat later, ask for one volume, or see 'sandrift cluster status'");
    if (deadline - System.nanoTime() <= 0) {
      return late;
    }
    Future<Map<Long, ViewUsage>> count = threads.submit(() -> usage.apply(volume));
    try {
      return new Counted(
          count.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS),
          "the snapshots changed meanwhile; repeat");
    } catch (ExecutionException e) {
      return new Counted(
          Map.of(), String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
    } catch (TimeoutException e) {
      return late;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new Problem(503, "the server stops");
    } finally {
      count.cancel(true);
    }
  }

  @Override
  public void close() {
    threads.close();
  }
}
