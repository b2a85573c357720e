package io.sandrift.server.node;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.cluster.ClusterRoles;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.distribution.IntakeInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Lists each server's current roles for the cluster overview. A server may be the master of client
 * distribution, the intake of a service class (the server that takes new clients of that class of
 * volumes), the holder of a group portal (a floating login address), or draining (moving its
 * sessions away).
 */
final class NodeRoles implements ClusterRoles {

  private static final long INTAKE_MILLIS = 1000;

  private final Distribution distribution;
  private final GroupPortals group;

  NodeRoles(Distribution distribution, GroupPortals group) {
    this.distribution = distribution;
    this.group = group;
  }

  @Override
  public List<String> of(ServerId server) {
    List<String> roles = new ArrayList<>();
    if (distribution.master().filter(master -> master.getKey().equals(server)).isPresent()) {
      roles.add("master");
    }
    for (IntakeInfo intake : intakes()) {
      if (server.value().equals(intake.intake())) {
        roles.add("intake of " + intake.service());
      }
    }
    group.heldBy(server).forEach(portal -> roles.add("group portal " + portal));
    if (distribution.isDraining(server)) {
      roles.add("draining");
    }
    return roles;
  }

  /** Empty unless available at once: the cluster overview must not wait for them. */
  private List<IntakeInfo> intakes() {
    CompletableFuture<List<IntakeInfo>> intakes = distribution.intakes();
    return intakes
        .completeOnTimeout(List.of(), INTAKE_MILLIS, TimeUnit.MILLISECONDS)
        .exceptionally(failure -> List.of())
        .join();
  }
}
