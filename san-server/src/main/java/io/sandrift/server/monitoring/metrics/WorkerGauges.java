package io.sandrift.server.monitoring.metrics;

import io.sandrift.load.task.WorkerStats;

/**
 * Exports the queue length, delay and last outcome of each background worker as metrics. They are read anew for each Prometheus scrape, since workers come and go.
 */
public final class WorkerGauges {

  private WorkerGauges() {}

  public static Measurements addTo(Measurements page) {
    for (WorkerStats.Snapshot worker : WorkerStats.all()) {
      String name = worker.name();
      page.tell(ServerMetrics.WORKER_QUEUED, name, worker::queued);
      page.tell(ServerMetrics.WORKER_TASKS, name, worker::tasks);
      page.tell(ServerMetrics.WORKER_DELAY, name, worker::delaySeconds);
      page.tell(ServerMetrics.WORKER_LAST_SUCCESS, name, () -> worker.lastSuccessMillis() / 1e3);
      page.tell(ServerMetrics.WORKER_LAST_FAILURE, name, () -> worker.lastFailureMillis() / 1e3);
    }
    return page;
  }
}
