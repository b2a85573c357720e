package io.sandrift.server.admin.query;

import io.sandrift.load.membership.Member;
import java.util.List;
import java.util.Optional;

/** What this server says of itself. Safe to call from any thread. */
public interface ServerStatus {

  /** This server as the others see it. */
  Member self();

  /** All servers that are registered now, this one among them. */
  List<Member> members();

  /** The sessions that are logged in here, discovery aside. */
  int sessions();

  /** The store's space. */
  StoreSpace store();

  /**
   * The blocks here that are damaged and could not be mended, in words; empty if there are none.
   */
  default Optional<String> damage() {
    return Optional.empty();
  }

  /** What keeps this server from serving now, each in a sentence; empty when it serves. */
  default List<String> obstacles() {
    return List.of();
  }

  /** What restricts this server while it still serves. */
  default List<String> warnings() {
    return List.of();
  }

  /**
   * @param capacityBytes the most that volumes may take here
   * @param allocatedBytes what they take
   */
  record StoreSpace(long capacityBytes, long allocatedBytes) {
    private static final double NEARLY_FULL = 0.9;

    public boolean isNearlyFull() {
      return capacityBytes > 0 && allocatedBytes > NEARLY_FULL * capacityBytes;
    }
  }
}
