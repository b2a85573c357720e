package io.sandrift.server.replication.ledger;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Gathers the changes to one table, and makes them durable together. */
final class GroupCommit {

  private final Table table;
  private final Runnable wake;

  /** Guarded by this. */
  private final Set<Change> waiting = new LinkedHashSet<>();

  GroupCommit(Table table, Runnable wake) {
    this.table = table;
    this.wake = wake;
  }

  /** For any thread. */
  void submit(Change change) {
    if (add(change)) {
      wake.run();
    }
  }

  /**
   * For the ledger's thread. What fails waits for the next run. A change that finds no room for a
   * new row doesn't hold up the others.
   */
  void run() throws IOException {
    IOException failure = null;
    List<Change> staged = new ArrayList<>();
    for (Change change : takeWaiting()) {
      try {
        change.stage(table);
        staged.add(change);
      } catch (IOException e) {
        failure = e;
        fail(change);
      }
    }
    try {
      table.commit();
    } catch (IOException e) {
      staged.forEach(this::fail);
      throw e;
    }
    staged.forEach(Change::committed);
    if (failure != null) {
      throw failure;
    }
  }

  private void fail(Change change) {
    add(change);
    change.failed();
  }

  private synchronized boolean add(Change change) {
    return waiting.add(change);
  }

  private synchronized List<Change> takeWaiting() {
    List<Change> taken = List.copyOf(waiting);
    waiting.clear();
    return taken;
  }
}
