package io.sandrift.volume.placement;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Assigns a volume's partitions to servers by weighted rendezvous hashing, constrained to even
 * shares. The number of a volume's partitions that a server gets is its share by weight, rounded
 * down or up; over many volumes the mean is exactly the share. Scores decide which partitions it
 * gets. They depend only on the volume, the partition, the server and a weight.
 *
 * <p>The score for a weight w is -w / ln(h), where h is a hash as a number between 0 and 1. With
 * this score, the chance to win is exactly proportional to w. Chance alone would put all partitions
 * of every 128th eight-partition volume on one of two servers, and a volume is only as fast as the
 * server that has most of it.
 */
public final class RendezvousPlacement {

  /** Stands in for a partition's number when the hash is for the volume as a whole. */
  private static final int WHOLE = -1;

  private final Map<ServerId, Double> weights;

  /**
   * @param weights the servers to choose from, at least one, and the share of each relative to the
   *     others, greater than 0
   */
  public RendezvousPlacement(Map<ServerId, Double> weights) {
    this.weights = Map.copyOf(weights);
    if (this.weights.isEmpty()) {
      throw new IllegalArgumentException("no server to place partitions at");
    }
    this.weights.forEach(
        (server, weight) -> {
          if (!(weight > 0) || weight.isInfinite()) {
            throw new IllegalArgumentException(
                "weight " + weight + " of server " + server + " is not a positive number");
          }
        });
  }

  /**
   * Returns the server of each partition, in order. Every server gets its share by weight, rounded
   * down or up.
   *
   * @param partitions how many the volume has, 1 or more
   */
  public List<ServerId> place(VolumeId volume, int partitions) {
    if (partitions < 1) {
      throw new IllegalArgumentException("a volume of " + partitions + " partitions");
    }
    Map<ServerId, Integer> left = shares(volume, partitions);
    List<ServerId> placed = new ArrayList<>(partitions);
    for (int p = 0; p < partitions; p++) {
      // Weigh each server by how many partitions it still gets, so that every partition is
      // equally likely to go there.
      ServerId best = byScore(volume, p, left).get(0);
      left.computeIfPresent(best, (server, count) -> count == 1 ? null : count - 1);
      placed.add(best);
    }
    return placed;
  }

  /**
   * Returns how many partitions each server gets, if any: its share, rounded so that the sum is
   * right.
   *
   * <p>This is systematic sampling. The shares are laid end to end along a line, in an order that
   * differs from volume to volume. Marks are placed one partition apart, from a random start, and
   * each mark counts for the server whose share it falls into.
   */
  Map<ServerId, Integer> shares(VolumeId volume, int partitions) {
    double all = weights.values().stream().mapToDouble(Double::doubleValue).sum();
    double end = uniform(hash(volume, WHOLE));
    int counted = 0;
    Map<ServerId, Integer> shares = new HashMap<>();
    List<ServerId> order = byScore(volume, WHOLE, weights);
    for (ServerId server : order) {
      end += partitions * (Objects.requireNonNull(weights.get(server)) / all);
      // Use the exact end for the last server, because the sum has rounding errors.
      boolean isLast = server.equals(order.get(order.size() - 1));
      int upTo = isLast ? partitions : Math.min(partitions, (int) end);
      if (upTo > counted) {
        shares.put(server, upTo - counted);
        counted = upTo;
      }
    }
    return shares;
  }

  /** Returns the servers, best score first. */
  static List<ServerId> byScore(
      VolumeId volume, int partition, Map<ServerId, ? extends Number> weights) {
    record Scored(ServerId server, double score) {}
    return weights.entrySet().stream()
        .map(
            each ->
                new Scored(
                    each.getKey(),
                    score(volume, partition, each.getKey(), each.getValue().doubleValue())))
        .sorted(Comparator.comparingDouble(Scored::score).reversed().thenComparing(Scored::server))
        .map(Scored::server)
        .toList();
  }

  private static double score(VolumeId volume, int partition, ServerId server, double weight) {
    long hash = hash(volume, partition);
    String name = server.value();
    for (int i = 0; i < name.length(); i++) {
      hash = mix(hash ^ name.charAt(i));
    }
    return -weight / Math.log(uniform(hash));
  }

  private static long hash(VolumeId volume, int partition) {
    long hash = mix(volume.value().getMostSignificantBits());
    hash = mix(hash ^ volume.value().getLeastSignificantBits());
    return mix(hash ^ partition);
  }

  /** A hash as a number between 0 and 1. */
  private static double uniform(long hash) {
    // 52 bits and a half step, so that it is never 0 nor 1.
    return ((hash >>> 12) + 0.5) * 0x1.0p-52;
  }

  /** Spreads every bit of the input over the output (an odd multiplier and xor-shifts, twice). */
  private static long mix(long value) {
    long mixed = value + 0x9e3779b97f4a7c15L;
    mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }
}
