package io.sandrift.volume.repartition;

import io.sandrift.load.membership.ServerId;
import java.util.HashMap;
import java.util.Map;

/**
 * Estimates how a draft repartition plan would change each server's pressure, its normalised load.
 *
 * <p>A server's pressure is attributed to its partitions, in proportion to their operations. A
 * moving partition takes its part along, scaled by the two servers' weights: a tenth of one server
 * is a twentieth of a server with twice the weight. This is an estimate. Load from other causes
 * moves with the partitions too, unless they have no operations. The work of secondaries isn't
 * counted separately.
 */
final class PressureForecast {

  private final Map<ServerId, Double> pressures = new HashMap<>();
  private final Map<ServerId, Double> weights = new HashMap<>();
  private final Map<ServerId, Double> operations = new HashMap<>();
  private final Map<ServerId, Double> measured = new HashMap<>();

  PressureForecast(ClusterFacts cluster) {
    for (ServerFacts server : cluster.servers()) {
      pressures.put(server.id(), server.pressure());
      measured.put(server.id(), server.pressure());
      weights.put(server.id(), server.weight());
    }
    for (VolumeFacts volume : cluster.volumes()) {
      for (PartitionFacts partition : volume.partitions()) {
        operations.merge(partition.owner(), partition.operationsPerSecond(), Double::sum);
      }
    }
  }

  /** The pressures with all moves of a draft made. */
  static PressureForecast after(ClusterFacts cluster, PlanDraft draft) {
    PressureForecast pressures = new PressureForecast(cluster);
    for (int v = 0; v < draft.volumes(); v++) {
      draft.copies(v).stream()
          .filter(draft::leads)
          .forEach(place -> pressures.move(draft.partition(place), draft.owner(place)));
    }
    return pressures;
  }

  double of(ServerId server) {
    return pressures.getOrDefault(server, 0.0);
  }

  /** The pressure that a partition would put on a server, wherever the partition is now. */
  double of(PartitionFacts partition, ServerId at) {
    double total = operations.getOrDefault(partition.owner(), 0.0);
    if (total <= 0) {
      return 0;
    }
    double there =
        measured.getOrDefault(partition.owner(), 0.0) * partition.operationsPerSecond() / total;
    return there * weights.getOrDefault(partition.owner(), 1.0) / weights.getOrDefault(at, 1.0);
  }

  private void move(PartitionFacts partition, ServerId to) {
    transferLoad(partition, partition.owner(), to);
  }

  void transferLoad(PartitionFacts partition, ServerId from, ServerId to) {
    if (!from.equals(to)) {
      pressures.merge(from, -of(partition, from), Double::sum);
      pressures.merge(to, of(partition, to), Double::sum);
    }
  }
}
