package io.sandrift.server.replication.ledger;

import io.sandrift.server.store.health.DiskWaits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Gathers the pending changes to one table of a disk's replica metadata, and makes them durable
 * together, so that they share the syncs.
 */
final class GroupCommit {

  private final MirroredTable table;
  private final Runnable wake;
  private final ReplicaMetadataWriter.Task syncPrepared;

  /** Guarded by this. */
  private final Set<TableChange> waiting = new LinkedHashSet<>();

  /** Changes that the write log covers, deferred until its next checkpoint. Guarded by this. */
  private final Set<TableChange> deferred = new LinkedHashSet<>();

  GroupCommit(MirroredTable table, Runnable wake) {
    this(table, wake, () -> {});
  }

  /**
   * @param syncPrepared makes durable what the changes have prepared
   */
  GroupCommit(MirroredTable table, Runnable wake, ReplicaMetadataWriter.Task syncPrepared) {
    this.syncPrepared = syncPrepared;
    this.table = table;
    this.wake = wake;
  }

  /** For any thread. */
  void submit(TableChange change) {
    if (add(change)) {
      wake.run();
    }
  }

  /** Leaves a change out of the runs until it is submitted. For any thread. */
  synchronized void defer(TableChange change) {
    deferred.add(change);
  }

  synchronized void submitDeferred() {
    waiting.addAll(deferred);
    deferred.clear();
  }

  /**
   * Runs on the ledger's thread. Failed changes wait for the next run. A change that finds no space
   * for a new row doesn't hold up the others.
   */
  void run(DiskWaits.Wait waits) throws IOException {
    List<TableChange> changes = takeWaiting();
    if (changes.isEmpty()) {
      commit(changes);
      return;
    }
    waits.begin();
    try {
      commit(changes);
    } finally {
      waits.end();
    }
  }

  private void commit(List<TableChange> changes) throws IOException {
    List<TableChange> going = new ArrayList<>(changes);
    List<IOException> failures = new ArrayList<>();
    try {
      attempt(going, change -> change.prepare(table), failures);
      syncPrepared.run();
      attempt(going, change -> change.stage(table), failures);
      table.commit();
    } catch (IOException e) {
      going.forEach(this::fail);
      throw e;
    }
    going.forEach(TableChange::committed);
    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
  }

  private interface Step {
    void take(TableChange change) throws IOException;
  }

  /** Takes a step with each change, and removes those that fail. */
  private void attempt(List<TableChange> changes, Step step, List<IOException> failures) {
    List<TableChange> all = List.copyOf(changes);
    changes.clear();
    for (TableChange change : all) {
      try {
        step.take(change);
        changes.add(change);
      } catch (IOException e) {
        failures.add(e);
        fail(change);
      }
    }
  }

  private void fail(TableChange change) {
    add(change);
    change.failed();
  }

  private synchronized boolean add(TableChange change) {
    deferred.remove(change);
    return waiting.add(change);
  }

  private synchronized List<TableChange> takeWaiting() {
    List<TableChange> taken = List.copyOf(waiting);
    waiting.clear();
    return taken;
  }
}
