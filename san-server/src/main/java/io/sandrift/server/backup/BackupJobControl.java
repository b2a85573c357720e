package io.sandrift.server.backup;

import io.sandrift.server.replication.repartition.CopyRateControl;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.backup.transfer.TransferControl;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Controls one backup job on the server that runs it, its leader. It saves the job's progress,
 * throttles the transfer, retries while the target is unreachable, and aborts the work when the job
 * is cancelled or has a new leader. Safe for all threads.
 */
final class BackupJobControl implements TransferControl {

  /** How long a job waits for a target, a volume or ZooKeeper before it fails. */
  static final Duration TIMEOUT = Duration.ofHours(1);

  private static final Duration HANGS_AFTER = Duration.ofSeconds(10);

  /**
   * A job saves its position this often, so a server that continues it repeats about this much
   * work.
   */
  private static final long CHECKPOINT_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** This server must stop working on the job, and leave it as it is. */
  static final class LeadLostException extends RuntimeException {}

  private final BackupTables tables;
  private final int epoch;
  private final BooleanSupplier isStopping;
  private final CopyRateControl pace;
  private final LongConsumer readMeter;
  private final LongConsumer writeMeter;
  private final AtomicLong readBytes;
  private final AtomicLong writtenBytes;
  private volatile BackupJob job;
  private volatile double share;
  private volatile double sharePerPiece;
  private volatile long savedAtNanos;

  private volatile boolean isWaiting;
  private volatile boolean hasWorked;

  BackupJobControl(
      BackupJob job,
      BackupTables tables,
      BackupContext host,
      BooleanSupplier isStopping,
      LongConsumer readMeter,
      LongConsumer writeMeter) {
    this.savedAtNanos = System.nanoTime();
    this.job = job;
    this.tables = tables;
    this.epoch = job.epoch();
    this.isStopping = isStopping;
    this.readMeter = readMeter;
    this.writeMeter = writeMeter;
    this.share = job.progress().share();
    this.readBytes = new AtomicLong(job.progress().readBytes());
    this.writtenBytes = new AtomicLong(job.progress().writtenBytes());
    this.pace = new CopyRateControl(host.slowdown()::getAsDouble, System::nanoTime, host.clock());
    pace.limit((double) job.order().bytesPerSecond());
  }

  /** The job as it was last saved. */
  BackupJob job() {
    return job;
  }

  /**
   * Changes the job and saves its progress.
   *
   * @throws LeadLostException if another server leads it, or it has ended
   */
  synchronized BackupJob save(String note, UnaryOperator<BackupJob> change) {
    job =
        tables
            .jobs()
            .update(
                job.id(),
                stored -> {
                  BackupJob own =
                      stored
                          .filter(its -> its.epoch() == epoch && !its.hasEnded())
                          .orElseThrow(LeadLostException::new);
                  return Optional.of(
                      change
                          .apply(own)
                          .with(
                              new BackupJob.Progress(
                                  share,
                                  readBytes.get(),
                                  writtenBytes.get(),
                                  Words.shortened(note, 2000),
                                  own.progress().reports() + 1)));
                })
            .orElseThrow();
    savedAtNanos = System.nanoTime();
    return job;
  }

  /** Saves a part's state, and throws unless the work may continue. */
  void save(BackupJob.Part part) {
    requireWanted(save("", own -> own.with(part)));
  }

  /** Saves the result for users. */
  void conclude(String note) {
    share = 1;
    save(note, own -> own);
  }

  /** From now on, each piece adds this much to the share of the job that is done. */
  void countPieces(double shareOfEach) {
    sharePerPiece = shareOfEach;
  }

  void reached(double done) {
    share = Math.min(1, done);
  }

  /** Throws if the work should end. Doesn't block. */
  void check() {
    BackupJob seen = tables.jobs().cached(job.id()).orElse(null);
    if (isStopping.getAsBoolean() || seen == null || seen.epoch() > epoch) {
      throw new LeadLostException();
    }
    requireWanted(seen);
  }

  private static void requireWanted(BackupJob job) {
    if (!job.failure().isEmpty()) {
      throw BackupException.conflict(job.failure());
    }
  }

  @Override
  public void throttle() {
    check();
    reached(share + sharePerPiece);
    if (System.nanoTime() - savedAtNanos >= 2 * CHECKPOINT_NANOS) {
      // Work without checkpoints still shows its progress.
      save("", own -> own);
    }
    for (long wait = pace.dueOfSeveral(Repository.PIECE_BYTES);
        wait > 0;
        wait = pace.dueOfSeveral(0)) {
      pause(wait);
    }
  }

  @Override
  public boolean isCheckpointDue() {
    return System.nanoTime() - savedAtNanos >= CHECKPOINT_NANOS;
  }

  @Override
  public void read(long bytes) {
    readBytes.addAndGet(bytes);
    readMeter.accept(bytes);
    hasWorked = true;
  }

  @Override
  public void written(long bytes) {
    writtenBytes.addAndGet(bytes);
    writeMeter.accept(bytes);
    hasWorked = true;
  }

  /** Whether this leader has moved any data. */
  boolean hasWorked() {
    return hasWorked;
  }

  boolean isWaitingForTarget() {
    return isWaiting;
  }

  /** Runs the job's requests to its target, and waits for one that fails or hangs. */
  Repository.Retry retrying(TargetCalls calls) {
    return new Repository.Retry() {
      @Override
      public <T> T call(Supplier<T> request) {
        return repeat(
            () ->
                calls.call(
                    request,
                    time -> {
                      check();
                      if (time.compareTo(TIMEOUT) > 0) {
                        throw calls.unresponsive();
                      }
                      if (time.compareTo(HANGS_AFTER) > 0) {
                        beginWaiting(calls.unresponsive());
                      }
                    }));
      }
    };
  }

  private <T> T repeat(Supplier<T> request) {
    long began = System.nanoTime();
    for (long wait = STEP_NANOS / 4; ; wait = Math.min(2 * wait, LONGEST_PAUSE_NANOS)) {
      check();
      try {
        T answer = request.get();
        isWaiting = false;
        return answer;
      } catch (TargetException e) {
        if (!e.isTransient() || System.nanoTime() - began > TIMEOUT.toNanos()) {
          throw e;
        }
        if (System.nanoTime() - began > CHECKPOINT_NANOS) {
          beginWaiting(e);
        }
        pause(wait + ThreadLocalRandom.current().nextLong(wait / 2));
      }
    }
  }

  private void beginWaiting(TargetException cause) {
    if (!isWaiting) {
      isWaiting = true;
      reportWaiting(cause);
    }
  }

  void reportWaiting(RuntimeException cause) {
    try {
      save(BackupJob.WAITING + cause.getMessage(), own -> own);
    } catch (CatalogException zookeeperIsAway) {
      // The note is only for display.
    }
  }

  void pause(long nanos) {
    for (long end = System.nanoTime() + nanos; end - System.nanoTime() > 0; check()) {
      LockSupport.parkNanos(Math.min(STEP_NANOS, end - System.nanoTime()));
    }
  }
}
