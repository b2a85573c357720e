package io.sandrift.volume.cli.repartition;

import io.sandrift.volume.api.repartition.RepartitionRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that set the goal of a repartition plan: which servers to add or remove, or what to
 * rebalance.
 */
final class PlanOptions {

  /** The quantities that a plan can balance. */
  enum Goal {
    capacity,
    load
  }

  @Option(
      names = "--add",
      paramLabel = "SERVER",
      description = "Give this server its share. Can be repeated.")
  private List<String> add = new ArrayList<>();

  @Option(
      names = "--remove",
      paramLabel = "SERVER",
      description = "Take everything from this server. Can be repeated.")
  private List<String> remove = new ArrayList<>();

  @Option(
      names = "--rebalance",
      paramLabel = "GOAL",
      description = {
        "Even out among the servers: ${COMPLETION-CANDIDATES}.",
        "capacity: how full they are. load: hot and cold partitions change places where that lowers the largest pressure."
      })
  private @Nullable Goal rebalance;

  @Option(
      names = "--volume",
      paramLabel = "NAME",
      description = "Move only this volume's partitions. Can be repeated (default: all volumes).")
  private List<String> volumes = new ArrayList<>();

  boolean isEmpty() {
    return add.isEmpty() && remove.isEmpty() && rebalance == null;
  }

  RepartitionRequest request() {
    return new RepartitionRequest(
        add, remove, rebalance == null ? "none" : rebalance.name(), volumes);
  }
}
