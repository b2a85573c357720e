package io.sandrift.server.replication.ledger;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.Worker;
import io.sandrift.server.store.health.DiskWaits;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that writes one disk's replica metadata. It commits the pending changes, retries
 * failed commits, and records a failed sync of the data store.
 */
final class ReplicaMetadataWriter {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaMetadataWriter.class);

  /** How soon a failed commit is tried again, and a failed store is noticed. */
  private static final Duration TICK = Duration.ofMillis(100);

  /** The tick interval until a replica uses the ledger. */
  private static final Duration UNUSED_TICK = Duration.ofSeconds(10);

  /** A partition without a new mark for so long is idle. */
  private static final Duration IDLE_AFTER = Duration.ofMinutes(1);

  /** How long a caller waits for a disk that hangs. */
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

  private final ReplicaMetadataFiles tables;
  private final UUID boot;
  private final BooleanSupplier isStoreHealthy;
  private final GroupCommit records;
  private final GroupCommit regions;
  private final GroupCommit flags;
  private final ResyncMarkBudget budget = new ResyncMarkBudget();
  private final AtomicBoolean isWoken = new AtomicBoolean();
  private final Worker thread = new Worker("ledger");
  private final DiskWaits.Wait waits;
  private volatile boolean isHealthy = true;
  private boolean isStarted;
  private boolean isUsed;
  private boolean isStoreFailureNoted;

  /** Work with the files. */
  interface Task {
    void run() throws IOException;
  }

  ReplicaMetadataWriter(ReplicaMetadataFiles tables, UUID boot, ReplicaMetadataStore.Store store) {
    this.tables = tables;
    this.boot = boot;
    this.isStoreHealthy = store.isHealthy();
    this.waits = store.syncs();
    this.records = new GroupCommit(tables.records(), this::wake);
    this.regions = new GroupCommit(tables.regions(), this::wake, tables.grains()::syncExact);
    this.flags = new GroupCommit(tables.clean(), this::wake);
  }

  synchronized void start(Runnable releaseIdleRegions) {
    thread.every(IDLE_AFTER, releaseIdleRegions);
    isStarted = true;
    commitEvery(isUsed ? TICK : UNUSED_TICK);
  }

  private synchronized void use() {
    if (isStarted && !isUsed) {
      commitEvery(TICK);
    }
    isUsed = true;
  }

  private void commitEvery(Duration pause) {
    thread.every(pause, this::commit);
  }

  CleanFlag newFlag(VolumeId volume) {
    return new CleanFlag(volume, flags);
  }

  StoredPartition newPartition(PartitionKey key, CleanFlag flag) {
    use();
    return new StoredPartition(
        new PartitionRecord(key, records),
        new ResyncBitmap(key, regions, tables.grains(), budget),
        flag);
  }

  ResyncMarkBudget budget() {
    return budget;
  }

  boolean isHealthy() {
    return isHealthy;
  }

  /** Runs a task on the ledger's thread, where no interrupt can close a file, and waits for it. */
  void call(Task task) throws IOException {
    try {
      thread
          .submit(
              () -> {
                task.run();
                return true;
              })
          .orTimeout(CALL_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
          .join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof RejectedExecutionException) {
        throw new IOException("the ledger is closed", e);
      }
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Saves the marks of logged writes, and all others that wait. Blocks. */
  void saveMarks() throws IOException {
    call(
        () -> {
          regions.submitDeferred();
          regions.run(DiskWaits.Wait.UNCOUNTED);
        });
  }

  /** Makes the last commit. For the ledger's thread. */
  void stop() {
    commit();
    thread.finish();
  }

  /**
   * Records a clean shutdown, if ledger and store are healthy. Runs on the ledger's thread, after
   * the last mark.
   */
  void noteClosedInOrder() throws IOException {
    if (!isHealthy || !isStoreHealthy.getAsBoolean()) {
      return;
    }
    try {
      tables.grains().sync();
    } catch (IOException e) {
      tables.note(new RunRow(RunRow.State.SYNC_FAILED, boot));
      throw e;
    }
    tables.note(new RunRow(RunRow.State.CLOSED_IN_ORDER, boot));
  }

  private void wake() {
    if (isWoken.compareAndSet(false, true)) {
      thread.execute(this::commit);
    }
  }

  private void commit() {
    if (thread.isClosed()) {
      return;
    }
    isWoken.set(false);
    boolean isDone = attempt(this::watchStore);
    isDone &= attempt(() -> records.run(waits));
    isDone &= attempt(() -> regions.run(waits));
    isDone &= attempt(() -> flags.run(waits));
    if (isDone && !isHealthy) {
      isHealthy = true;
      LOG.info("the ledger can be written again");
    }
  }

  private void watchStore() throws IOException {
    if (!isStoreFailureNoted && !isStoreHealthy.getAsBoolean()) {
      tables.note(new RunRow(RunRow.State.SYNC_FAILED, boot));
      isStoreFailureNoted = true;
    }
  }

  private boolean attempt(Task task) {
    try {
      task.run();
      return true;
    } catch (IOException | RuntimeException e) {
      if (isHealthy) {
        isHealthy = false;
        LOG.error(
            "the ledger can't be written, so replicas on this server may fall out of sync; it keeps trying. Check the data directory's disk and its free space",
            e);
      }
      FaultHandler.reportIfBug("Writing the ledger", e);
      return false;
    }
  }
}
