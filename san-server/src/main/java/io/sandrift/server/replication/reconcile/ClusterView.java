package io.sandrift.server.replication.reconcile;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.Standings;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.space.ClusterSpace;
import java.util.List;
import java.util.Set;

/**
 * What the reconciler needs to know about the cluster: its servers, their free space, and their
 * health. It is called on the reconciler's thread.
 */
public interface ClusterView {

  /** The servers that are registered now. */
  List<Member> members();

  /** Whether a server is being emptied, or was; it needn't be registered. */
  boolean isDraining(ServerId server);

  /** Whether it is being emptied for good, and not for maintenance. */
  boolean isRemoved(ServerId server);

  /** The servers whose copies are waited for, however long they are down. */
  default Set<ServerId> inMaintenance() {
    return Set.of();
  }

  /** The servers that lack the class of disk that a volume is on. */
  default Set<ServerId> withoutClass(LineageSpec volume) {
    return Set.of();
  }

  default ClusterSpace space() {
    return ClusterSpace.UNKNOWN;
  }

  /** Whether the drive beneath a disk of this server is about to fail. */
  default boolean isFailing(int disk) {
    return false;
  }

  default Standings standings() {
    return Standings.NORMAL;
  }

  /** Whether this server has found damaged blocks, and is still asking other copies for them. */
  default boolean isRepairing() {
    return false;
  }
}
