package io.sandrift.server.distribution.policy;

import io.sandrift.load.view.SystemLoad;
import java.time.Instant;
import java.util.Optional;

/** A distribution policy: selects the server for each client that logs in. */
public interface AllocationPolicy {

  /** The policy's name for users, such as {@code round-robin}. */
  String name();

  /**
   * Whether the master decides for all servers. Each server then decides by itself only while there
   * is no master.
   */
  default boolean isDecidedByMaster() {
    return false;
  }

  /**
   * Selects a server.
   *
   * @return empty if no server may take the client now; the server that the client reached then
   *     serves it if possible
   */
  Optional<Allocation> allocate(AllocationRequest request, SystemLoad load, Instant now);
}
