package io.sandrift.server.admin.query;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.StarvedServers;
import io.sandrift.volume.space.Fullness;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Gives the admin API this server's own status, and its view of the cluster's membership. Safe for
 * all threads.
 */
public interface ServerStatus {

  /** This server as the others see it. */
  Member self();

  /** All servers that are registered now, this one among them. */
  List<Member> members();

  /** The ids of the {@link #members}. */
  default List<ServerId> running() {
    return members().stream().map(Member::id).toList();
  }

  /** The sessions that are logged in here, discovery aside. */
  int sessions();

  /** The store's space. */
  StoreSpace store();

  /** Describes the damaged blocks here that could not be repaired; empty if there are none. */
  default Optional<String> damage() {
    return Optional.empty();
  }

  /** The names of the disks here that are missing, hung or failed. */
  default List<String> deadDisks() {
    return List.of();
  }

  /** Hints about the disks here that are no problems, such as unused space of their devices. */
  default List<String> diskNotes() {
    return List.of();
  }

  /** The running servers, this one included, that have the alert {@code ServerStarved}. */
  default StarvedServers starved() {
    return StarvedServers.NONE;
  }

  /**
   * The servers that had that alert when they lost their registration, a few minutes ago at most.
   */
  default Set<ServerId> lostWhileStarved() {
    return Set.of();
  }

  /** The reasons why this server doesn't serve now, a sentence each; empty when it serves. */
  default List<String> obstacles() {
    return List.of();
  }

  /** Conditions that restrict this server while it still serves. */
  default List<String> warnings() {
    return List.of();
  }

  /**
   * @param capacityBytes the most that volumes may take here
   * @param allocatedBytes what they take
   */
  record StoreSpace(long capacityBytes, long allocatedBytes) {
    public Fullness fullness() {
      return new Fullness(capacityBytes, allocatedBytes);
    }
  }
}
