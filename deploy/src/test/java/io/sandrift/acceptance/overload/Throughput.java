package io.sandrift.acceptance.overload;

import io.sandrift.acceptance.RunningCluster;
import java.time.Duration;

/** The hosts' commands in a period, and the processor time that the servers used in it. */
record Throughput(long commands, double seconds, double processorSeconds) {

  interface Period {
    void pass() throws Exception;
  }

  static Throughput during(RunningCluster cluster, Hosts hosts, Period period) throws Exception {
    long began = System.nanoTime();
    long commands = hosts.commands();
    double used = processorSeconds(cluster);
    period.pass();
    return new Throughput(
        hosts.commands() - commands,
        (System.nanoTime() - began) / 1e9,
        processorSeconds(cluster) - used);
  }

  private static double processorSeconds(RunningCluster cluster) {
    return cluster.servers().stream()
            .flatMap(server -> ProcessHandle.of(server.pid()).stream())
            .flatMap(process -> process.info().totalCpuDuration().stream())
            .mapToLong(Duration::toNanos)
            .sum()
        / 1e9;
  }

  double rate() {
    return commands / seconds;
  }

  /** The processor seconds for each command. */
  private double cost() {
    return processorSeconds / commands;
  }

  Throughput cheaperOf(Throughput other) {
    return other.cost() < cost() ? other : this;
  }

  /**
   * Words this rate as a share of what the processor time allows, or of the hosts' demand if that
   * is lower.
   *
   * @param calm gives the cost of a command
   * @param cores the sum of the servers' quotas
   * @param demand the commands a second that the hosts ask for
   */
  String compareWith(Throughput calm, double cores, double demand) {
    double allowed = cores / calm.cost();
    return "%.1f commands a second, %.2f of %s (%.2f ms each)"
        .formatted(
            rate(),
            rate() / Math.min(allowed, demand),
            allowed <= demand ? "what the quotas allow" : "the demand",
            calm.cost() * 1e3);
  }
}
