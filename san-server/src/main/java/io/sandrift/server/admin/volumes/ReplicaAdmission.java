package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.redundancy.ReplicaLimits;
import io.sandrift.volume.text.Words;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the replica count of a new volume, and refuses a replica count or disk class that the
 * cluster can't provide.
 */
public final class ReplicaAdmission {

  private final ServerStatus status;
  private final Supplier<Set<ServerId>> holders;
  private final Predicate<ServerId> isDraining;
  private final Supplier<List<String>> diskClasses;
  private final String setting;

  /**
   * @param holders the servers that hold any partition
   */
  public ReplicaAdmission(
      ServerStatus status,
      Supplier<Set<ServerId>> holders,
      Predicate<ServerId> isDraining,
      Supplier<List<String>> diskClasses,
      String setting) {
    this.diskClasses = diskClasses;
    this.status = status;
    this.holders = holders;
    this.isDraining = isDraining;
    this.setting = setting;
  }

  /**
   * Completes and checks a new volume's specification.
   *
   * @param saysReplicas whether the request named a number
   * @throws Problem 422
   */
  public VolumeSpec admit(VolumeSpec asked, boolean saysReplicas) {
    ReplicaLimits limits = limits();
    int replicas = saysReplicas ? asked.live().replicas() : limits.byDefault(setting);
    require(limits, replicas, saysReplicas ? "" : "volume.replicas is " + setting + ": ");
    VolumeSpec spec =
        VolumeProperties.change(
            asked, JsonNodeFactory.instance.objectNode().put("replicas", replicas));
    try {
      spec.live().requireWritable();
    } catch (IllegalArgumentException e) {
      throw new Problem(422, String.valueOf(e.getMessage()));
    }
    return spec;
  }

  /**
   * Lowering the number of replicas is always allowed.
   *
   * @throws Problem 422
   */
  void admitChange(Volume before, Volume after) {
    if (after.live().replicas() > before.live().replicas()) {
      require(limits(), after.live().replicas(), "");
    }
  }

  /**
   * @throws Problem 422 if no disk of this class takes copies
   */
  void requireDisksOf(String diskClass) {
    List<String> known = diskClasses.get();
    if (!known.contains(diskClass)) {
      throw new Problem(
          422,
          "no disk of class '%s' takes copies; choose one of %s, or see 'sandrift disk set --help'"
              .formatted(
                  diskClass,
                  Stream.concat(known.stream(), Stream.of(DiskClass.ANY))
                      .collect(Collectors.joining(", "))));
    }
  }

  /** How many replicas a volume gets now if its request names no number. */
  int byDefault() {
    return limits().byDefault(setting);
  }

  private void require(ReplicaLimits limits, int replicas, String origin) {
    Optional<String> obstacle = limits.obstacle(replicas);
    if (obstacle.isPresent()) {
      throw new Problem(
          422,
          "replicas-refused",
          origin + obstacle.get() + (replicas > limits.servers() ? drainedOnes() : ""));
    }
  }

  private String drainedOnes() {
    List<ServerId> drained =
        status.running().stream()
            .filter(isDraining.and(id -> !holders.get().contains(id)))
            .toList();
    return drained.isEmpty()
        ? ""
        : "; 'sandrift server undrain' would let " + Words.listed(drained) + " count again";
  }

  /**
   * Every server that holds data counts: a volume created during a server's restart gets its copy
   * later.
   */
  private ReplicaLimits limits() {
    Set<ServerId> servers = new HashSet<>();
    status.running().stream().filter(isDraining.negate()).forEach(servers::add);
    servers.addAll(holders.get());
    return new ReplicaLimits(servers.size());
  }
}
