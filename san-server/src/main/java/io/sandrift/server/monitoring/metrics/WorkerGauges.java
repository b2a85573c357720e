package io.sandrift.server.monitoring.metrics;

import io.sandrift.load.task.WorkerStats;

/**
 * Exports the queue length, delay and last outcome of each background worker as metrics. They are
 * read anew for each Prometheus scrape, since workers come and go.
 */
public final class WorkerGauges {

  private WorkerGauges() {}

  public static Measurements addTo(Measurements page) {
    for (WorkerStats.Snapshot worker : WorkerStats.all()) {
      String name = worker.name();
      page.register(ServerMetrics.WORKER_QUEUED, name, worker::queued);
      page.register(ServerMetrics.WORKER_TASKS, name, worker::tasks);
      page.register(ServerMetrics.WORKER_DELAY, name, worker::delaySeconds);
      page.register(
          ServerMetrics.WORKER_LAST_SUCCESS, name, () -> worker.lastSuccessMillis() / 1e3);
      page.register(
          ServerMetrics.WORKER_LAST_FAILURE, name, () -> worker.lastFailureMillis() / 1e3);
    }
    return page;
  }
}
