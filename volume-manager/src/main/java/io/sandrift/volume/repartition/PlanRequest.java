package io.sandrift.volume.repartition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What an administrator wants a repartition plan to achieve: servers to add or remove, and what to
 * rebalance.
 *
 * @param add servers that are to get their share
 * @param remove servers that are to be emptied
 * @param rebalance the quantity to balance in addition
 * @param volumes the volumes whose partitions may move; empty means all
 */
public record PlanRequest(
    Set<ServerId> add, Set<ServerId> remove, Rebalance rebalance, Set<VolumeName> volumes) {

  public PlanRequest {
    add = Set.copyOf(add);
    remove = Set.copyOf(remove);
    volumes = Set.copyOf(volumes);
    Objects.requireNonNull(rebalance, "rebalance");
    if (add.isEmpty() && remove.isEmpty() && rebalance == Rebalance.NONE) {
      throw new IllegalArgumentException(
          "nothing is asked for; say which server to add or remove, or what to rebalance");
    }
    if (add.stream().anyMatch(remove::contains)) {
      throw new IllegalArgumentException("a server can't be added and removed in one plan");
    }
  }

  /** A plan by which a server gets its share. */
  public static PlanRequest adding(ServerId server) {
    return new PlanRequest(Set.of(server), Set.of(), Rebalance.NONE, Set.of());
  }

  /** A plan that empties a server. */
  public static PlanRequest removing(ServerId server) {
    return new PlanRequest(Set.of(), Set.of(server), Rebalance.NONE, Set.of());
  }

  /**
   * Returns a copy that names the lineages of the named volumes. A name that none of the given
   * volumes has is kept.
   */
  public PlanRequest forLineagesOf(Collection<Volume> all) {
    Map<VolumeId, VolumeName> byLineage =
        LineageSpec.allOf(all).stream()
            .collect(Collectors.toMap(LineageSpec::id, LineageSpec::name));
    Map<VolumeName, VolumeName> lineageNames = new HashMap<>();
    all.forEach(volume -> lineageNames.put(volume.name(), byLineage.get(volume.lineage())));
    return new PlanRequest(
        add,
        remove,
        rebalance,
        volumes.stream()
            .map(name -> lineageNames.getOrDefault(name, name))
            .collect(Collectors.toSet()));
  }

  /** In words: {@code add server-4, rebalance load}. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    new TreeSet<>(add).forEach(server -> part(text, "add " + server));
    new TreeSet<>(remove).forEach(server -> part(text, "remove " + server));
    switch (rebalance) {
      case CAPACITY -> part(text, "rebalance capacity");
      case LOAD -> part(text, "rebalance load");
      case NONE -> {}
    }
    new TreeSet<>(volumes).forEach(volume -> part(text, "volume " + volume));
    return text.toString();
  }

  private static void part(StringBuilder text, String part) {
    text.append(text.isEmpty() ? "" : ", ").append(part);
  }
}
