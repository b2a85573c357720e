package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.net.peer.Feature;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.catalog.LiveProperties;
import io.sandrift.volume.catalog.RequestedCopies;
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
  private final Supplier<Set<ServerId>> members;
  private final Predicate<ServerId> isDraining;
  private final Supplier<List<String>> diskClasses;
  private final String setting;

  /**
   * @param members the servers that count even while they are down or drained; may block
   */
  public ReplicaAdmission(
      ServerStatus status,
      Supplier<Set<ServerId>> members,
      Predicate<ServerId> isDraining,
      Supplier<List<String>> diskClasses,
      String setting) {
    this.diskClasses = diskClasses;
    this.status = status;
    this.members = members;
    this.isDraining = isDraining;
    this.setting = setting;
  }

  /**
   * Completes and checks a new volume's specification.
   *
   * @param asked has the properties of a clone's origin, overridden by the request
   * @param request the fields that the user has named
   * @throws Problem 422
   */
  public VolumeSpec admit(VolumeSpec asked, JsonNode request) {
    RequestedCopies requested =
        asked.requested().orInferredFrom(asked.live()).overriddenBy(request);
    int minReplicas = requested.isKnown() ? asked.live().replicas() : byDefault();
    require(minReplicas, requested.isKnown() ? "" : "volume.replicas is " + setting + ": ");
    VolumeSpec spec = fitted(asked, requested);
    if (requested.minInSync() > 0 && asked.live().minInSync() > spec.live().replicas()) {
      throw new Problem(
          422, LiveProperties.unwritable(asked.live().minInSync(), spec.live().replicas()));
    }
    return spec;
  }

  /**
   * Gives a restored volume as many of its copies as the cluster has servers for. It gets the
   * others when servers join.
   */
  public VolumeSpec admitRestored(VolumeSpec saved) {
    return fitted(saved, saved.requested().orInferredFrom(saved.live()));
  }

  private VolumeSpec fitted(VolumeSpec spec, RequestedCopies asked) {
    RequestedCopies requested = asked.isKnown() ? asked : asked.withReplicas(requestedByDefault());
    int wanted = Math.max(requested.replicas(), spec.live().replicas());
    int replicas = limits(wanted).feasible(wanted);
    return VolumeProperties.change(
        spec, requested.asChanges(replicas, requested.minInSyncFor(replicas)));
  }

  /**
   * Lowering the number of replicas is always allowed.
   *
   * @throws Problem 422
   */
  void admitChange(Volume before, Volume after) {
    if (after.live().replicas() > before.live().replicas()) {
      require(after.live().replicas(), "");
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
    return limits(requestedByDefault()).byDefault(setting);
  }

  /** How many it is to have once there are enough servers. */
  int requestedByDefault() {
    return ReplicaLimits.requestedBy(setting);
  }

  private void require(int replicas, String origin) {
    ReplicaLimits limits = limits(replicas);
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
            .filter(isDraining.and(id -> !members.get().contains(id)))
            .toList();
    return drained.isEmpty()
        ? ""
        : "; 'sandrift server undrain' would let " + Words.listed(drained) + " count again";
  }

  /** Whether every running server records the copies that an administrator confirms. */
  boolean recordsRequests() {
    return Feature.REQUESTED_COPIES.lackingAmong(status.members()).isEmpty();
  }

  /** Whether the cluster has one server, counting those that are down. */
  boolean isSingleServer() {
    return limits(2).servers() < 2;
  }

  /**
   * Absent servers count too: a volume created during a server's restart gets its copy later.
   *
   * @param needed the count in question, beyond which servers needn't be looked up
   */
  private ReplicaLimits limits(int needed) {
    Set<ServerId> servers = new HashSet<>(usable());
    if (servers.size() < needed) {
      servers.addAll(members.get());
    }
    return new ReplicaLimits(servers.size());
  }

  /** The servers that can take new copies now. */
  List<ServerId> usable() {
    return status.running().stream().filter(isDraining.negate()).toList();
  }
}
